// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.support.Jvm;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Reason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client with one endpoint whose host name has the addresses of three nodes. It runs in another JVM that resolves
 * names with a hosts file.
 */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "all of 127/8 has to be this machine")
class NamedClusterTest {
    private static final String NAME = "muster.internal";

    @TempDir
    private Path folder;

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode(loopback(2), first.port());
    private final FakeNode third = new FakeNode(loopback(3), first.port());
    private Process program;
    private Writer input;
    private BufferedReader output;

    @BeforeEach
    void startProgram() throws IOException {
        resolvesTo(first, second, third);
        List<String> options = List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts"), "-Dsun.net.inetaddr.ttl=0");
        program = new ProcessBuilder(Jvm.command(options, Program.class, NAME + ":" + first.port()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        input = program.outputWriter(StandardCharsets.UTF_8);
        output = new BufferedReader(new InputStreamReader(program.getInputStream(), StandardCharsets.UTF_8));
    }

    @AfterEach
    void close() {
        program.destroyForcibly();
        first.close();
        second.close();
        third.close();
    }

    @Test
    void nodeThatCannotAnswerIsLeftForAnotherOneOfTheSameName() throws IOException {
        for (FakeNode answering : new FakeNode[] {first, second, third}) {
            for (FakeNode node : new FakeNode[] {first, second, third}) {
                node.lookup = request -> {
                    if (node != answering) {
                        throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no leader"));
                    }
                    return LookupResponse.newBuilder().setKnown(true).build();
                };
            }
            assertThat(lookUp()).isEqualTo("true");
        }
    }

    @Test
    void nodesMayMoveToOtherAddresses() throws IOException {
        first.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();
        second.lookup = first.lookup;
        third.lookup = first.lookup;
        assertThat(lookUp()).isEqualTo("true");

        try (FakeNode moved = new FakeNode(loopback(4), first.port())) {
            moved.lookup = first.lookup;
            resolvesTo(moved);
            first.kill();
            second.kill();
            third.kill();
            assertThat(lookUp()).isEqualTo("true");
        }
    }

    private String lookUp() throws IOException {
        input.write("\n");
        input.flush();
        return output.readLine();
    }

    private void resolvesTo(FakeNode... nodes) throws IOException {
        String lines = Arrays.stream(nodes)
                .map(node -> node.address().replace(":" + node.port(), "") + " " + NAME + "\n")
                .collect(Collectors.joining());
        Files.writeString(folder.resolve("hosts"), lines);
    }

    private static InetAddress loopback(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Looks up a service for each line of input, and prints whether the registry knows it. */
    public static final class Program {
        private Program() {}

        /** The argument is the endpoint. */
        public static void main(String[] arguments) throws IOException {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            try (MusterClient muster = MusterClient.connect(arguments[0])) {
                while (input.readLine() != null) {
                    String answer;
                    try {
                        answer = Boolean.toString(
                                muster.lookup("orders", Consistency.LOCAL).known());
                    } catch (RuntimeException e) {
                        answer = e.toString();
                    }
                    System.out.println(answer);
                }
            }
        }
    }
}
