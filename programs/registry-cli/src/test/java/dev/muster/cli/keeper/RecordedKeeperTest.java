// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.output.Console;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares this release with what the commands of release 0.7.0 have exchanged with real keepers, and have printed. */
@Timeout(30)
final class RecordedKeeperTest {
    private final Shell shell = new Shell();

    @TempDir
    private Path folder;

    static List<RecordedCommand> withKeeper07() throws IOException {
        return RecordedCommand.of("0.7.0");
    }

    /** Omits {@code logs}, which reads files of the recorded host. */
    static Stream<RecordedCommand> repeatable() throws IOException {
        return Stream.concat(RecordedCommand.of("0.6.0").stream(), withKeeper07().stream())
                .filter(command -> !command.words().get(0).equals("logs"));
    }

    /** So a keeper of this release loses nothing of an earlier client's request, and can write each answer as before. */
    @ParameterizedTest
    @MethodSource("withKeeper07")
    void sharedTypesReproduceEachMessageExactly(RecordedCommand command) {
        for (int i = 0; i < command.requests().size(); i++) {
            Request<?> request = Request.parse(command.requests().get(i));
            String answer = command.answers().get(i);

            assertThat(request.toJson()).isEqualTo(json(command.requests().get(i)));
            assertThat(readAndWrite(request, answer)).hasToString(answer);
        }
    }

    @ParameterizedTest
    @MethodSource("repeatable")
    void commandSendsAndPrintsTheSameAsBefore(RecordedCommand command) throws IOException {
        try (ServerSocketChannel keeper = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            keeper.bind(UnixDomainSocketAddress.of(folder.resolve("control")));
            CompletableFuture<List<JsonObject>> requests =
                    CompletableFuture.supplyAsync(() -> replay(keeper, command.answers()));

            assertThat(run(command)).isEqualTo(command.result());
            // The name of the deployer is a later field, which earlier keepers ignore.
            requests.join().forEach(request -> request.remove("by"));
            assertThat(requests.join())
                    .isEqualTo(command.requests().stream()
                            .map(RecordedKeeperTest::json)
                            .toList());
        }
    }

    private Run run(RecordedCommand command) {
        List<String> words = new ArrayList<>(List.of("keeper", "--data", folder.toString()));
        words.addAll(command.words());
        Console console = new Console(
                new PrintWriter(shell.data),
                new PrintWriter(shell.messages),
                question -> Optional.empty(),
                command.isOnTerminal() ? OptionalInt.of(120) : OptionalInt.empty());
        int exitCode = shell.run(console, words.toArray(String[]::new));
        return new Run(exitCode, shell.data.toString(), shell.messages.toString());
    }

    /** Gives the answers in turn, and returns the requests. */
    private static List<JsonObject> replay(ServerSocketChannel keeper, List<String> answers) {
        List<JsonObject> requests = new ArrayList<>();
        for (String answer : answers) {
            try (SocketChannel client = keeper.accept()) {
                requests.add(json(new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8)).readLine()));
                Channels.newOutputStream(client).write((answer + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return requests;
    }

    private static JsonObject readAndWrite(Request<?> request, String answer) {
        try {
            return request.readAnswer(json(answer)).toJson();
        } catch (RefusalException refusal) {
            return refusal.toJson();
        }
    }

    private static JsonObject json(String line) {
        return JsonParser.parseString(line).getAsJsonObject();
    }
}
