// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.Hang;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(Hang.SECONDS)
final class MembersCopyTest {
    private static final int COPIES = 200;

    @TempDir
    private Path folder;

    /** Ratis reports new members on the apply thread and on the thread that receives a snapshot. */
    @Test
    void copiesOfTwoThreadsDoNotDisturbOneAnother() throws IOException {
        MembersCopy copy = new MembersCopy(folder.resolve("members"));
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> updateRepeatedly(copy, "other"));
        updateRepeatedly(copy, "this");
        other.join();

        assertThat(copy.read()).isPresent();
    }

    private void updateRepeatedly(MembersCopy copy, String thread) {
        try {
            for (int i = 0; i < COPIES; i++) {
                copy.update(Files.writeString(folder.resolve(thread), thread + i));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
