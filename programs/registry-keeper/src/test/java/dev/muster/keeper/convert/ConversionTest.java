// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import static dev.muster.keeper.rights.TwoUsers.chmod;
import static dev.muster.keeper.rights.TwoUsers.give;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host as {@code hosts.sh up} and the manual leave it, with nobody as the user of the services. In texts, ~ is its root directory. */
@Tag("system")
final class ConversionTest {
    private static final String NODE = """
            # Runs a node.
            kind: technical
            argv: [~/bin/muster, server, --config, ~/muster.yaml]
            """;
    private static final String BACKUP = """
            # Regular backups \uD83D\uDCBE.
            kind: technical
            argv: [~/bin/muster, backup, run, ~/backups, --every, 24h, --then, ~/bin/copy]
            environment:
              MUSTER_ENDPOINTS: "a:7440"
              MUSTER_TOKEN_FILE: ~/backup.token
              MUSTER_CACERT: ~/tls/ca.pem
              MUSTER_CERT: ~/tls/keeper.pem  # shared
              MUSTER_KEY: "~/tls/keeper-key.pem"
            # A second process must not use the same folder.
            memory: {restarts: 0}
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void host() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        chmod(root, 0755);
        for (String name : List.of("keeper", "tls", "bin", "state", "node", "node/raft", "backups", "standby")) {
            chmod(Files.createDirectory(root.resolve(name)), 0755);
        }
        for (String name : List.of("state", "node", "node/raft", "backups", "standby")) {
            give(chmod(root.resolve(name), 0700));
        }
        for (String name : List.of("tls/ca.pem", "tls/keeper-key.pem", "tls/standby-key.pem", "backup.token")) {
            write(name, "secret");
        }
        chmod(write("bin/muster", ""), 0755);
        chmod(write("bin/copy", ""), 0755);
        write("muster.yaml", "node: n1\ndata: ~/node\n");
        write("tls/environment", "MUSTER_KEY=~/tls/keeper-key.pem\n");
        write("keeper/registry-node.yaml", NODE);
        write("keeper/backup.yaml", BACKUP);
    }

    @Test
    void generatedManifestsAreAdaptedOnceAndTheFactsStayUntilTheSecretsAreGone() throws IOException {
        write("keeper/standby.yaml", """
                argv: [~/bin/muster, backup, follow, ~/standby]
                environment: {MUSTER_KEY: ~/tls/standby-key.pem}
                """);
        chmod(root.resolve("keeper/backup.yaml"), 0640);
        for (String name : List.of("identity", ".identity.new", "waiting")) {
            write("node/" + name, "");
        }
        Files.createSymbolicLink(root.resolve("node/.m2"), root);
        List<String> facts = List.of(
                "backup backup run ~/backups",
                "secret ~/backup.token",
                "token ~/backup.token",
                "backup standby follow ~/standby",
                "secret ~/tls/standby-key.pem",
                "home .m2",
                "checked yes");

        assertThat(convert("check"))
                .containsSubsequence(facts)
                .hasSize(facts.size() + 1)
                .anyMatch(line -> line.startsWith("note ~/bin/copy"));
        assertThat(read("keeper/backup.yaml")).isEqualTo(BACKUP);
        assertThat(convert("adapt")).containsSubsequence(facts).hasSize(facts.size() + 1);
        assertThat(convert("adapt")).isEqualTo(facts);
        assertThat(convert("check", "--resumed")).isEqualTo(facts);

        assertThat(read("keeper/registry-node.yaml")).isEqualTo(NODE.replace("kind:", "user: muster-node\nkind:"));
        assertThat(read("keeper/backup.yaml"))
                .isEqualTo(BACKUP.replace("kind:", "user: muster-backup\nkind:")
                        .replace("  MUSTER_TOKEN_FILE: ~/backup.token\n", "")
                        .replace("keeper.pem", "backup.pem")
                        .replace("\"~/tls/keeper-key.pem\"", "~/tls/backup-key.pem"));
        assertThat(read("keeper/backup.yaml.old")).isEqualTo(BACKUP);
        for (String name : List.of("backup.yaml", "backup.yaml.old")) {
            assertThat(Files.getPosixFilePermissions(root.resolve("keeper/" + name)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        }
        Files.delete(root.resolve("backup.token"));
        assertThat(convert("check")).noneMatch(line -> line.contains("token"));
    }

    @Test
    void insecureClusterKeepsItsTokenAndAnotherUserStays() throws IOException {
        String other = "user: daemon\nargv: [~/bin/muster, backup, follow, ~/standby]\n";
        write("keeper/other.yaml", other);
        assertThat(convert("adapt", "--insecure"))
                .contains("note unit other keeps its user daemon, its files and its credentials")
                .noneMatch(line -> line.contains("standby"));
        assertThat(read("keeper/backup.yaml")).isEqualTo(BACKUP.replace("kind:", "user: muster-backup\nkind:"));
        assertThat(read("keeper/other.yaml")).isEqualTo(other);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ARGV",
                "user: nobody # as before\r\nARGV\r\nenvironment:\r\n    MUSTER_TOKEN_FILE: ~/backup.token # why\r\n",
                "{ARGV, environment: {A: b, MUSTER_TOKEN_FILE: ~/backup.token}}",
                "---\nenvironment:\n  MUSTER_TOKEN_FILE: ~/backup.token\nARGV\n...\n",
                "ARGV\nenvironment-file: [~/tls/environment, ~/variables]"
            })
    void otherStylesAreAdapted(String text) throws IOException {
        write("variables", "MUSTER_TOKEN_FILE=~/backup.token");
        write(
                "keeper/backup.yaml",
                text.replace("ARGV", "argv: [~/bin/muster, --timeout, 9s, backup, run, ~/backups]"));
        assertThat(problems("check")).isEmpty();
        assertThat(problems("adapt")).isEmpty();
        String adapted = read("keeper/backup.yaml");
        assertThat(adapted).contains("user: muster-backup", "backup-key.pem").doesNotContain("backup.token");
        assertThat(adapted.split("#", -1)).hasSameSizeAs(text.split("#", -1));
        assertThat(problems("adapt")).isEmpty();
        assertThat(read("keeper/backup.yaml")).isEqualTo(adapted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            argv: [~/bin/muster, backup, run, ~/standby, --key, ~/tls/keeper-key.pem]                  | argv has --key
            argv: [~/bin/muster, backup, run, ~/standby]\\nenvironment: {MUSTER_TOKEN: hidden}          | MUSTER_TOKEN
            argv: [~/bin/muster, backup, run, ~/standby]\\nenvironment: {MUSTER_KEY: &k /k, OTHER: *k}  | YAML is unusual
            """)
    void manifestThatCannotBeAdaptedStays(String text, String problem) throws IOException {
        write("keeper/unit.yaml", text.replace("\\n", "\n"));
        for (String command : List.of("check", "adapt")) {
            assertThat(problems(command))
                    .singleElement()
                    .asString()
                    .contains("cannot be adapted", problem)
                    .doesNotContain("hidden");
        }
        assertThat(read("keeper/unit.yaml")).isEqualTo(text.replace("\\n", "\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            environment: {MUSTER_KEY: ~/tls/keeper-key.pem}          | muster tls add unit
            environment: {A: '-Dkey=~/bin/../tls//n12-key.pem -Dx'}  | the key of the node
            environment-file: ~/variables                            | the variable KEY names ~/tls/keeper-key.pem
            before: [/bin/sh, -c, '. ~/tls/environment; true']       | before names ~/tls/environment
            before: [/bin/sh, -c, '. ~/etc/muster/environment']      | name it as environment-file
            ready: {exec: [/bin/cat, ~/backup.token]}                | a secret of the backups
            stop: [/bin/ls, ~/backups/x]                             | the backup directory
            folder: ~/node                                           | folder names a path in ~/node
            pid-file: ~/alias/a.pid                                  | pid-file names a path in ~/state
            routes: {a: {file: ~/state/a, template: ~/variables}}    | routes names a path in ~/state
            environment-file: ~/foreign                              | review it, then chown root
            routes: {a: {file: ~/a, template: ~/foreign}}            | review it, then chown root
            unknown: 1                                               | unknown
            """)
    void serviceThatCouldNotStartIsAProblem(String line, String problem) throws IOException {
        write("variables", "KEY=~/tls/keeper-key.pem");
        give(write("foreign", "A=b"));
        Files.createSymbolicLink(root.resolve("alias"), root.resolve("state"));
        write("keeper/unit.yaml", "argv: [/bin/true, ~/node-other, ~/tls/ca.pem]\n" + line);
        assertThat(problems("check"))
                .singleElement()
                .asString()
                .startsWith("problem ~/keeper/unit.yaml: ")
                .contains(problem);
    }

    @Test
    void manifestOfTheServicesIsNeitherTrustedNorRewritten() throws IOException {
        give(root.resolve("keeper/backup.yaml"));
        assertThat(convert("adapt")).hasSize(2).first().asString().contains("review it, then chown root");
        assertThat(read("keeper/backup.yaml")).isEqualTo(BACKUP);
    }

    @Test
    void scriptLearnsOfNoPathThatTheServicesCouldRedirect() throws IOException {
        give(Files.createSymbolicLink(root.resolve("standby/link"), root.resolve("tls")));
        write(
                "keeper/backup.yaml",
                BACKUP.replace("~/backups", "~/standby/link").replace("~/backup.token", "~/standby/link/ca.pem"));
        assertThat(convert("check")).noneMatch(line -> line.matches("(backup|secret|token) .*"));
        assertThat(problems("check")).hasSize(2).allMatch(line -> line.contains("redirect"));
    }

    @Test
    void newUsersNeedTheirFiles() throws IOException {
        chmod(Files.createDirectories(root.resolve("closed/backups")).getParent(), 0750);
        write(
                "keeper/backup.yaml",
                BACKUP.replace("~/backups", "~/closed/backups").replace("tls/ca.pem", "muster.yaml"));
        give(root.resolve("bin/copy"));
        chmod(write("muster.yaml", "node: n1\ndata: /data\n"), 0640);
        assertThat(String.join("\n", problems("check")))
                .hasLineCount(5)
                .contains(
                        "chmod o+x ~/closed",
                        "replace ~/bin/copy",
                        "another cluster",
                        "chmod o+r ~/muster.yaml",
                        "data in /data");
    }

    @Test
    void linksAndStrangeNamesInDataAreProblems() throws IOException {
        Files.createSymbolicLink(root.resolve("node/raft/link"), root);
        Files.createSymbolicLink(root.resolve("backups/link"), root);
        write("node/uploads", "");
        write("node/.a\nsecret x", "");
        assertThat(String.join("\n", problems("check")))
                .hasLineCount(4)
                .contains("~/node/raft/link is a", "~/backups/link is a", "~/node/uploads is not", "'.a?secret x'");
    }

    @Test
    void stateOfTheKeeperIsNotTrusted() throws IOException {
        Path units = give(Files.createSymbolicLink(root.resolve("state/units"), root.resolve("tls")));
        assertThat(problems("check")).singleElement().asString().contains("~/state/units", "a link");
        Files.delete(units);
        give(Files.createDirectory(units));
        write("state/units/backup.state", "damaged");
        Files.createSymbolicLink(units.resolve("registry-node.state"), root.resolve("backup.token"));
        assertThat(problems("check")).hasSize(2).allMatch(line -> line.contains("damaged state"));

        Files.setAttribute(root.resolve("state"), "unix:uid", 0);
        write("state.takeover", "takeover-1");
        assertThat(problems("check"))
                .as("the next keeper completes its takeover")
                .isEmpty();
    }

    @Test
    void entriesOfTheNodeAreThoseOfTheManual() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/files-and-ports.md"));
        String table = page.substring(page.indexOf("| In `data`")).split("\n\n", 2)[0];
        assertThat(table.lines()
                        .skip(2)
                        .flatMap(row -> Pattern.compile("`([a-z-]+)/?`")
                                .matcher(row.split("\\|", 3)[1])
                                .results()
                                .map(name -> name.group(1))))
                .isNotEmpty()
                .isSubsetOf(NodeDataDirectoryCheck.ENTRIES);
    }

    private List<String> problems(String command) {
        return convert(command).stream()
                .filter(line -> line.startsWith("problem "))
                .toList();
    }

    private List<String> convert(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        for (String option : List.of(
                "--root=~",
                "--programs=~",
                "--manifests=~/keeper",
                "--data=~/state",
                "--node-data=~/node",
                "--tls=~/tls",
                "--default-user=nobody")) {
            arguments.add(option.replace("~", root.toString()));
        }
        return Conversion.run(arguments, "host").stream()
                .map(line -> line.replace(root.toString(), "~"))
                .toList();
    }

    private Path write(String name, String text) throws IOException {
        return chmod(Files.writeString(root.resolve(name), text.replace("~", root.toString())), 0644);
    }

    private String read(String name) throws IOException {
        return Files.readString(root.resolve(name)).replace(root.toString(), "~");
    }
}
