// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that the quick start suggests at its end, with programs that print their arguments. */
final class QuickStartHintsIT {
    private static final String STATE = """
            set -eu
            step() { :; }
            dir=$here/data stop= kept=yes secure=yes base_port=7440 endpoints=127.0.0.1:7440
            MUSTER_CACERT=$dir/ca MUSTER_CERT=$dir/cert MUSTER_KEY=$dir/key
            """;
    private static final String SESSION = """
            set -eu
            shopt -s expand_aliases
            PATH=$here
            %s
            muster "$MUSTER_KEEPER_DATA" "$MUSTER_CACERT" "$MUSTER_CERT" "$MUSTER_KEY"
            """;

    @ParameterizedTest
    @ValueSource(strings = {"plain", "my projects", "Ann's $files & more"})
    void suggestedCommandsKeepEachPathInOneWord(String name, @TempDir Path folder)
            throws IOException, InterruptedException {
        Path here = Files.createDirectory(folder.resolve(name));
        for (String program : List.of("muster", "cluster.sh", "curl")) {
            Path file = Files.writeString(here.resolve(program), "#!/bin/sh\nprintf '<%s>' \"$@\"; echo\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
        Map<String, String> variables = Map.of("here", here.toString());
        String script = Files.readString(Path.of("quickstart.sh"));
        String end = script.substring(script.lastIndexOf("if [[ -n $stop ]]"));
        Result hints = Script.run(folder, variables, "bash", "-c", STATE + end);

        Result pasted = Script.run(folder, variables, "bash", "-c", SESSION.formatted(hints.text()));

        assertThat(pasted.code()).as("%s%s", hints.text(), pasted.text()).isZero();
        assertThat(pasted.text().replace(here + "/data", "DIR"))
                .contains(
                        "<status>",
                        "<--dir><DIR><down>",
                        "<--cacert><DIR/ca><--cert><DIR/cert><--key><DIR/key>",
                        "<DIR/keeper><DIR/ca><DIR/cert><DIR/key>");
    }
}
