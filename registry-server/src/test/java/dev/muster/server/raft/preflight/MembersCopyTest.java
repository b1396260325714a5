// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.muster.server.Hang;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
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

    @Test
    void fileThatAFullDiskHasTruncatedDoesNotReplaceTheCopy() throws IOException {
        MembersCopy copy = new MembersCopy(folder.resolve("members"));
        byte[] earlier = members("n1");
        Path file = Files.write(folder.resolve(MetadataPreflight.MEMBERS), earlier);
        copy.update(file);

        byte[] later = members("n2");
        for (int size = 0; size < later.length; size++) {
            Files.write(file, Arrays.copyOf(later, size));
            assertThatIOException().isThrownBy(() -> copy.update(file)).withMessageContaining(file.toString());
            assertThat(copy.read()).contains(earlier);
        }
    }

    private static byte[] members(String node) {
        return LogEntryProto.newBuilder()
                .setTerm(2)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(
                                RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(node + "-00000000000000a1"))))
                .build()
                .toByteArray();
    }

    private void updateRepeatedly(MembersCopy copy, String thread) {
        try {
            for (int i = 0; i < COPIES; i++) {
                copy.update(Files.write(folder.resolve(thread), members(thread + i)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
