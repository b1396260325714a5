// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.host.rights.UntrustedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Root uses paths that the user of a unit controls. */
@Tag("system")
@Timeout(120)
final class ForeignFilesTest {
    @TempDir
    private Path folder;

    @Test
    void fileIsCreatedOnlyWhereItsUserCanWrite() throws Exception {
        try (TwoUsers users = new TwoUsers(folder)) {
            int user = (Integer) Files.getAttribute(users.home, "unix:uid");
            UntrustedFiles files =
                    UntrustedFiles.seenBy(users.start("nobody", "").pid());
            files.createFor(user, users.home.resolve("trigger"));
            assertThat(users.home.resolve("trigger")).exists();
            assertThatThrownBy(() -> files.createFor(user, users.secret.resolveSibling("trigger")))
                    .hasMessageContaining("can write");
        }
    }

    @Test
    void loopOfLinksEnds() throws Exception {
        try (TwoUsers users = new TwoUsers(folder)) {
            Path loop = users.link("loop", Path.of("loop"));
            assertThatThrownBy(() -> UntrustedFiles.HOST.read(loop, 1)).hasMessageContaining("more than 40 links");
        }
    }
}
