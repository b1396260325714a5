// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.deploy.Script.Result;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Tests hosts.sh over a program ssh that answers for the hosts and writes down what they are told. */
abstract class SimulatedHosts {
    private static final String SSH = """
            #!/bin/bash
            echo "$*" >"$FOLDER/options"
            while [[ $1 != -- ]]; do shift; done
            if ! [[ -e $FOLDER/${2##*@} ]]; then
              cat "$FOLDER/refusal" >&2 2>/dev/null || echo "connect to host $2 port 22: No route to host" >&2
              exit 255
            fi
            read -r release
            echo "$release" >"$FOLDER/release"
            LC_ALL=C read -r -N "$LENGTH" functions
            read -r call
            echo "$2 $call" >>"$FOLDER/calls"
            case $call in
              survey*)
                echo "$(<"$FOLDER/${2##*@}")"
                source "$FUNCTIONS"
                if [[ -e $FOLDER/$2-tls/ca.pem ]]; then certificates_in "$FOLDER/$2-tls/ca.pem" | sed 's/^/authority /'; fi
                ;;
              install_distribution*) [[ ! -e $FOLDER/packed ]] || tar -t -v >"$FOLDER/packed" ;;
              install_certificates*) mkdir -p "$FOLDER/$2-tls" && tar -x -C "$FOLDER/$2-tls" ;;
              reach*) if [[ $call == *:7442* && -e $FOLDER/closed ]]; then echo "$(<"$FOLDER/closed") refused"; fi ;;
              listen*) echo listening; cat >/dev/null ;;
              serving*)
                if [[ -e $FOLDER/cannot-ask ]]; then exit 1; fi
                [[ -e $FOLDER/none-serves ]] || printf '%s\\n' n2 n3 n1
                ;;
              observe*' spare '*) [[ ! -e $FOLDER/no-majority ]] ;;
            esac
            """;

    private static final Path HOSTS = Path.of("hosts").toAbsolutePath();

    @TempDir
    Path folder;

    @BeforeEach
    void install() throws IOException {
        Script.write(folder.resolve("bin/ssh"), SSH);
        // There is no node that has to read new certificates.
        Script.write(folder.resolve("bin/sleep"), "#!/bin/sh\n");
        host("alpha", "10.0.0.1");
        host("beta", "10.0.0.2");
        host("gamma", "10.0.0.3");
    }

    /** All three hosts belong to one cluster. */
    void cluster(String... facts) throws IOException {
        String[] members = Stream.concat(
                        Stream.of(
                                "member n1=alpha:7440 alpha", "member n2=beta:7440 beta", "member n3=gamma:7440 gamma"),
                        Stream.of(facts))
                .toArray(String[]::new);
        host("alpha", "10.0.0.1", append(members, "node n1"));
        host("beta", "10.0.0.2", append(members, "node n2"));
        host("gamma", "10.0.0.3", append(members, "node n3"));
    }

    static String[] append(String[] lines, String line) {
        return Stream.concat(Stream.of(lines), Stream.of(line)).toArray(String[]::new);
    }

    /** What a host says of itself; later lines win. */
    void host(String name, String address, String... lines) throws IOException {
        List<String> usual = List.of(
                "clock 1000",
                "address " + address,
                "addresses " + address,
                "address-of-alpha 10.0.0.1",
                "address-of-beta 10.0.0.2",
                "address-of-gamma 10.0.0.3",
                "address-of-delta 10.0.0.4",
                "state none");
        Files.write(
                folder.resolve(name),
                Stream.concat(usual.stream(), Stream.of(lines)).toList());
    }

    List<String> calls(String function) throws IOException {
        return Files.readAllLines(folder.resolve("calls")).stream()
                .filter(call -> call.contains(" " + function))
                .toList();
    }

    Result hosts(String... arguments) throws IOException, InterruptedException {
        return run(Path.of("hosts.sh").toAbsolutePath(), arguments);
    }

    Result run(Path script, String... arguments) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "FOLDER",
                folder.toString(),
                "FUNCTIONS",
                HOSTS.resolve("pem.sh").toString(),
                "LENGTH",
                Long.toString(lengthOfFunctions()),
                "MUSTER_SSH_OPTIONS",
                "-o ConnectTimeout=33");
        String[] command = Stream.concat(Stream.of(script.toString()), Stream.of(arguments))
                .toArray(String[]::new);
        return Script.run(folder, variables, command);
    }

    /** The functions for the hosts precede each call. Reading them as lines would take most of the time. */
    private static long lengthOfFunctions() throws IOException {
        long length = Files.size(HOSTS.resolve("pem.sh"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(HOSTS, "on-host*.sh")) {
            for (Path file : files) {
                length += Files.size(file);
            }
        }
        return length;
    }
}
