// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.config.FileProblem;
import dev.muster.hosts.local.HostSystem;
import dev.muster.hosts.local.RequestFailure;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.HostSession;
import dev.muster.hosts.wire.Frame;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections through a script in place of ssh. Its "start" is that of the test, and can start the real session. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
final class SshTest {
    private static final String READY = "printf '\\n%s ready\\n' \"$1\"; ";

    @TempDir
    private Path folder;

    private Ssh ssh;
    private Duration silenceLimit = Frame.SILENCE_LIMIT;

    /** Repeats the input of each request, and fails the request {@code Stop}. */
    static final class EchoHost {
        public static void main(String[] arguments) throws IOException {
            HostSession.Runner echo = (request, context) -> {
                context.host()
                        .reply()
                        .output(request.label() + " " + context.input().readAllBytes().length);
                if (request instanceof HostChange.Stop) {
                    throw new RequestFailure(7, "first\nsecond");
                }
            };
            new HostSession(
                            HostSystem.real(),
                            System.in,
                            new FileOutputStream(FileDescriptor.out),
                            Frame.SILENCE_LIMIT,
                            echo)
                    .serve(arguments[0]);
        }
    }

    @AfterEach
    void close() {
        ssh.close();
    }

    @Test
    void callsShareOneConnectionWhateverTheLoginPrints() throws Exception {
        connect(
                "echo login >>logins; printf 'Welcome\\nready\\nno line feed'",
                "printf '\\n%s send\\n' \"$1\"; head -c \"$3\" | tar -t >unpacked; " + echoHost());

        assertThat(ask(new Call(new HostChange.Start(), out -> out.write(new byte[200_000])))
                        .output())
                .containsExactly("start 200000");
        assertThat(ask(Call.of(new HostChange.Stop())))
                .isEqualTo(new Answer(7, List.of("stop 0"), List.of("first", "second")));

        assertThat(folder.resolve("logins")).hasContent("login");
        assertThat(folder.resolve("unpacked")).hasContent("program.jar\ncomplete");
    }

    @Test
    void fileThatCannotBeReadFailsItsCallAndNoOther() throws Exception {
        connect("", echoHost());

        Answer answer = ask(new Call(new HostChange.Start(), Call.Input.ofFile(folder.resolve("missing"))));

        assertThat(answer.hasFailed()).isTrue();
        assertThat(answer.errorText())
                .contains("missing cannot be read on this machine", "have not arrived completely");
        assertThat(ask(Call.of(new HostChange.Start())).output()).containsExactly("start 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            echo no frame at all; sleep 60                                  | its answer is invalid
            printf '\\5\\177\\377\\377\\377'; sleep 60                      | its answer is invalid
            printf '\\0\\0\\0\\0\\0'; sleep 60                              | a frame of the type REQUEST
            while printf '\\5\\0\\3\\0\\0%0196608d' 0; do :; done           | more than 4194304 characters
            printf '\\5\\0\\0\\0\\2ok'                                      | has ended before the answer
            """)
    void invalidAnswerIsNoAnswer(String program, String reason) throws Exception {
        connect("", READY + program);

        Answer answer = ask(Call.of(new HostQuery.Status()));

        assertThat(answer.code()).isEqualTo(Answer.NO_ANSWER);
        assertThat(answer.output()).isEmpty();
        assertThat(answer.errorText()).contains(reason);
    }

    @Test
    void callAfterTheEndOfAConnectionOpensAnotherOne() throws Exception {
        connect("", "if mkdir first; then " + READY + "exit; fi; " + echoHost());

        assertThat(ask(Call.of(new HostQuery.Status())).code()).isEqualTo(Answer.NO_ANSWER);
        assertThat(ask(Call.of(new HostQuery.Status())).output()).containsExactly("status 0");
    }

    @Test
    @Tag("integration")
    void frozenProgramIsNoAnswerAndAnIdleOneStays() throws Exception {
        silenceLimit = Frame.HEARTBEAT_INTERVAL.multipliedBy(3).dividedBy(2);
        connect("echo $$ >>logins", echoHost());
        assertThat(ask(Call.of(new HostQuery.Status())).code()).isZero();
        long pid = Long.parseLong(Files.readString(folder.resolve("logins")).strip());
        await().during(silenceLimit.plusSeconds(1))
                .until(() -> ProcessHandle.of(pid).isPresent());

        assertThat(new ProcessBuilder("bash", "-c", "kill -STOP " + pid).start().waitFor())
                .isZero();

        assertThat(ask(Call.of(new HostQuery.Status())).errorText()).contains("its program has sent nothing for 3 s");
    }

    @Test
    void messagesOfTheLoginCountOnlyIfTheScriptDoesNotRun() throws Exception {
        connect(
                "echo greeting >&2; mkdir first || exit 255",
                "echo \"$1 begun\" | tee /dev/stderr; echo problem >&2; exit 1");

        assertThat(ask(Call.of(new HostQuery.Status())).errors()).containsExactly("problem");
        assertThat(ask(Call.of(new HostQuery.Status())).errors()).contains("greeting");
    }

    @Test
    void loginThatRunsNoCommandIsNoSuccess() throws Exception {
        connect("echo 'Please login as the user admin'; exit 0", "");

        Answer answer = ask(Call.of(new HostQuery.Status()));

        assertThat(answer.code()).isEqualTo(Answer.NO_ANSWER);
        assertThat(answer.errorText()).contains("Please login as the user admin", "without running the command");
    }

    @Test
    void hostNamesAllThatItLacks() throws Exception {
        connect("", "for name in java tar useradd; do echo \"$1 lacks $name\"; done; exit 1");

        Answer answer = ask(Call.of(new HostQuery.Status()));

        assertThat(answer.code()).isEqualTo(Answer.UNFIT);
        assertThat(answer.errorText())
                .contains(
                        "apt install openjdk-25-jre-headless tar passwd",
                        "dnf install java-25-openjdk-headless tar shadow-utils",
                        "Debian 12 has no package of JDK 25");
    }

    @Test
    void agentIsNotForwarded() throws Exception {
        connect("echo \"$*\" >arguments", echoHost());

        ask(Call.of(new HostChange.Start()));

        assertThat(folder.resolve("arguments")).content().contains("-o ForwardAgent=no -o ForwardX11=no -- alpha");
    }

    @Test
    void atMostEightHostsLogInAtOnce() throws Exception {
        connect(
                "mkdir -p in; touch in/$$; ls in | wc -l >>counts; until [[ -e open ]]; do sleep 0.02; done; rm in/$$",
                "echo \"$1 begun\"");
        CompletableFuture<List<CompletableFuture<Answer>>> started =
                CompletableFuture.supplyAsync(() -> IntStream.range(0, 20)
                        .mapToObj(number -> FileProblem.unchecked(
                                () -> ssh.start("host" + number, "", Call.of(new HostQuery.Status()), Listener.NONE)))
                        .toList());
        Path counts = folder.resolve("counts");
        await().during(Duration.ofMillis(200))
                .until(() -> Files.exists(counts) && Files.readAllLines(counts).size() == Ssh.MAX_HANDSHAKES);

        Files.createFile(folder.resolve("open"));
        started.join().forEach(CompletableFuture::join);

        assertThat(Files.readAllLines(counts))
                .hasSize(20)
                .allMatch(count -> Integer.parseInt(count) <= Ssh.MAX_HANDSHAKES);
    }

    private static String echoHost() {
        return "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' '%s' \"$1\""
                .formatted(
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        EchoHost.class.getName());
    }

    private void connect(String login, String start) throws IOException {
        Path script = Files.writeString(folder.resolve("start.sh"), "start() {\n:\n" + start + "\n}\n");
        Path fake = Files.writeString(folder.resolve("ssh"), "cd '" + folder + "'\n" + login + "\nexec bash -s\n");
        HostProgram program = HostProgram.read(
                List.of(script), List.of(Files.writeString(folder.resolve("program.jar"), "classes")), List.of());
        ssh = new Ssh(List.of("bash", fake.toString()), program, variables -> {}, silenceLimit);
    }

    private Answer ask(Call call) throws IOException {
        return ssh.start("alpha", "", call, Listener.NONE).join();
    }
}
