// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.Shell.Run;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.output.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how the command is found among the arguments, and argument files. */
final class ArgumentScannerTest {
    private final Shell shell = new Shell();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "serices ls | 'serices' (did you mean services?) | muster",
                "stauts --help | 'stauts' (did you mean status?) | muster",
                "snap take | 'snap' (did you mean snapshot?) | muster",
                "nosuch | 'nosuch' (expected: deploy, logs, | muster",
                "nosuch status --help | 'nosuch' (expected: deploy, | muster",
                "nosuch --version | 'nosuch' (expected: deploy, | muster",
                "--version nosuch | 'nosuch' (expected: deploy, | muster",
                "-hw json --timeout 1s nosuch | 'nosuch' (expected: deploy, | muster",
                "help nosuch | 'nosuch' (expected: deploy, | muster",
                "help services regster | 'regster' (did you mean register?) | muster services",
                "services nosuch | 'nosuch' (expected: deregister, get, ls, | muster services",
                "services -h nosuch | 'nosuch' (expected: deregister, | muster services",
                "services nosuch --version | 'nosuch' (expected: deregister, | muster services",
                "keeper --data folder valdate --help | 'valdate' (did you mean validate?) | muster keeper",
            })
    void unknownCommandIsNamed(String line, String problem, String parent) {
        Run run = shell.run(line.split(" "));
        assertThat(run.messages())
                .startsWith("unknown command " + problem)
                .endsWith("): see '" + parent + " --help'\n")
                .hasLineCount(1);
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.data()).isEmpty();
    }

    @Test
    void valueOfAnUnknownOptionIsNotTakenForTheCommand() {
        Run run = shell.run("--endpoint", "n1:1", "status");
        assertThat(run.messages()).startsWith("unknown option: '--endpoint' (did you mean --endpoints?)");
        assertThat(run.exitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "help, --help",
        "help services, services --help",
        "help services get, services get --help",
        "help lock job true, lock --help",
        "-h status, --help"
    })
    void helpIsTheSameInEachSpelling(String line, String same) {
        Run run = shell.run(line.split(" "));
        assertThat(run.exitCode()).isZero();
        assertThat(run).isEqualTo(shell.run(same.split(" ")));
    }

    @Test
    void onlyTheNamedCommandIsCreated() {
        MusterCommand top = new MusterCommand();
        Console console = new Console(new PrintWriter(shell.data), new PrintWriter(shell.messages));
        Commands commands = new Commands(
                top, new Context(top.options(), Map.of(), console, shell.muster::connect, shell.stop, () -> 0));
        String[] line = {"--namespace", "status", "services", "get", "keys"};
        assertThat(new ArgumentScanner(commands, new ArgumentReader(line)).scan())
                .isEqualTo(line);
        assertThat(commands.top().getSubcommands()).containsOnlyKeys("services");
    }

    @Test
    void missingCommandListsAll() {
        assertThat(shell.run("-w", "json").messages())
                .startsWith("muster: command missing (expected: deploy, logs, ")
                .contains(", completion)");
    }

    @Test
    void argumentFilesHaveQuotesCommentsAndOtherFiles(@TempDir Path folder) throws IOException {
        Path outer = folder.resolve("outer");
        Path inner = Files.writeString(folder.resolve("inner"), "--namespace \"a b\" '@" + outer + "'");
        Files.writeString(outer, "services # --no-such\n'@" + inner + "'\n");
        assertThat(shell.run("@" + outer, "ls").exitCode()).isZero();
        assertThat(shell.muster.settings).extracting(CommandSettings::namespace).isEqualTo("a b");
    }

    @ParameterizedTest
    @CsvSource({"@@pom.xml, @pom.xml", "@no-such-file, @no-such-file", "@, @"})
    void argumentThatNamesNoFileStays(String argument, String value) {
        shell.run("services", "ls", "--namespace", argument);
        assertThat(shell.muster.settings).extracting(CommandSettings::namespace).isEqualTo(value);
    }

    @Test
    void folderIsNoArgumentFile(@TempDir Path folder) {
        Run run = shell.run("status", "@" + folder);
        assertThat(run.messages())
                .startsWith("cannot read the arguments in " + folder)
                .hasLineCount(1);
        assertThat(run.exitCode()).isEqualTo(3);
    }
}
