// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.hosts.files.Pem;
import dev.muster.hosts.request.Envelope;
import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.request.ServiceChange;
import dev.muster.hosts.ssh.Answer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs whole commands against a node and two hosts for services. One of these gives random answers: cut, repeated, huge, malformed, or
 * with commands, paths and options in place of values.
 */
@EnabledOnOs(OS.LINUX)
final class HostileAnswersTest {
    private static final int SEEDS = 150;
    private static final String HOSTILE = "delta";
    /** In each hostile value. It must never reach another host or the name of a file. */
    private static final String POISON = "poison";

    private static final List<String> VALUES = List.of(
            "$(poison)",
            "../poison",
            "/poison",
            "-oProxyCommand=poison",
            "a\npoison b",
            "poison; reboot",
            "poison\u001b[2J",
            "' poison",
            "../tls/ca",
            "ca",
            "ca-key",
            "operator",
            "n1",
            "keeper.epsilon",
            "backup.alpha",
            "yes",
            "separate",
            "-1",
            "9".repeat(30),
            "",
            "poison ".repeat(5000));
    private static final List<String> KEYS = List.of(
            "clock",
            "address",
            "addresses",
            "hostname",
            "keeper-name",
            "node",
            "member",
            "former",
            "inventory",
            "authority",
            "layout",
            "service",
            "backups",
            "exposed",
            "standby",
            "cluster",
            "setting",
            "manifest",
            "uses",
            "build",
            "keeper-certificate",
            "endpoints",
            "release",
            "kept",
            "pending",
            "shared",
            "keyspaces",
            "free",
            "unfinished",
            "state",
            "problem",
            "error",
            "answered",
            "unfit",
            "token",
            "backup");
    private static final Map<String, Set<String>> OWN_KEYS = Map.of(
            "alpha", Set.of("n1", "keeper.alpha", "backup.alpha", "operator"),
            "delta", Set.of("keeper.delta", "orders"),
            "epsilon", Set.of("keeper.epsilon", "backup.epsilon", "orders"));
    private static final String OLD = "a".repeat(12);
    private static final String OLDER = "b".repeat(12);

    /** For the name alpha. */
    private static final String NODE_CERTIFICATE = """
            MIIBYDCCAQegAwIBAgIURhpmvkG/0wMpFo+aRkPC8ztuv7gwCgYIKoZIzj0EAwIwDTELMAkGA1UEAwwCbjEwHhcNMjYxMjI2MTkyMTU5WhcNMjYxMjI3MTkyMTU5WjAN\
            MQswCQYDVQQDDAJuMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABLeFYWZxK5wca1C2OMs/SiBxyor6KyjSjSRgUjQCFB1LWxRQrkoOgZeNU2+MqMAhZ0mAn6y0AsiC\
            /nenM+dh2JmjRTBDMCIGA1UdEQQbMBmCBWFscGhhhxD9dwAAAAAAAAAAAAAAAAABMB0GA1UdDgQWBBR3xzmptk58/4Oos1I9BA7sllkE9TAKBggqhkjOPQQDAgNHADBE\
            AiAWesDPK6R6FxotIirOGFVXTAsYmHkB5aneOkqGgi7VyAIgdxjMNK7wN57tUn9e7tnT05VhFbOO9BA3SrIU0g1BVqI=""";

    @TempDir
    private Path folder;

    /** A request as a host gets it. */
    private record Sent(String host, HostRequest request, String json) {}

    @BeforeEach
    void createFiles() throws IOException {
        Path tls = Files.createDirectory(folder.resolve("tls"));
        for (String owner : List.of(
                "ca",
                "operator",
                "n1",
                "keeper.alpha",
                "backup.alpha",
                "keeper.delta",
                "keeper.epsilon",
                "backup.epsilon",
                "orders",
                "anna")) {
            Files.writeString(tls.resolve(owner + ".pem"), Pem.of(owner.equals("n1") ? NODE_CERTIFICATE : "Q0E="));
            Files.writeString(tls.resolve(owner + "-key.pem"), "KEY(" + owner + ")");
        }
        for (String note : List.of("orders.service", "orders@delta.deployed", "orders@epsilon.deployed")) {
            Files.createFile(tls.resolve(note));
        }
        Files.createDirectories(folder.resolve("muster-9/lib"));
        Path muster = Files.writeString(
                Files.createDirectory(folder.resolve("muster-9/bin")).resolve("muster"), "#!/bin/sh\n");
        assertThat(muster.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("orders.yaml"), "argv: [/bin/x]\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"setup alpha", "restart alpha --at-once", "renew alpha", "deploy", "rollback"})
    void noOtherHostChangesBecauseOfThemAndNoKeyLeaves(String command) throws Exception {
        List<Sent> honest = run(command, UnaryOperator.identity(), true);
        assertThat(honest)
                .as("the command changes epsilon")
                .anyMatch(
                        sent -> sent.host().equals("epsilon") && sent.request().outlastsConnection());
        Set<String> expected = changesOfOthers(honest);
        List<Path> files = files();

        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(new Random(seed).nextLong());
            List<Sent> all = run(command, answer -> random.nextInt(3) == 0 ? answer : damaged(answer, random), false);

            for (Sent sent : all) {
                assertThat(Pattern.compile("KEY\\((.*?)\\)")
                                .matcher(sent.json())
                                .results()
                                .map(key -> key.group(1)))
                        .as("seed %d: the keys for %s", seed, sent.host())
                        .isSubsetOf(OWN_KEYS.getOrDefault(sent.host(), Set.of()));
                assertThat(sent.host().equals(HOSTILE) || !sent.json().contains(POISON))
                        .as("seed %d: %s", seed, sent)
                        .isTrue();
            }
            assertThat(all).as("seed %d", seed).extracting(Sent::host).isSubsetOf(OWN_KEYS.keySet());
            assertThat(changesOfOthers(all)).as("seed %d", seed).isSubsetOf(expected);
            assertThat(files()).as("seed %d", seed).isEqualTo(files);
        }
    }

    /** The inventory has the name that each host reports for itself, and a failed host takes a deployment back. */
    private static Set<String> changesOfOthers(List<Sent> all) {
        return all.stream()
                .filter(sent -> !sent.host().equals(HOSTILE) && sent.request().outlastsConnection())
                .filter(sent -> !(sent.request() instanceof ServiceChange.ReturnTo back
                        && back.release().equals(OLD)))
                .map(sent -> sent.host() + " "
                        + (sent.request() instanceof ServiceChange.FinishRelease finish
                                ? finish.surplus()
                                : sent.json().replaceAll(" hostname(=|\\\\u003d)[\\w.-]+", "")))
                .collect(Collectors.toSet());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.sorted().toList();
        }
    }

    private List<Sent> run(String command, UnaryOperator<Answer> hostile, boolean mustSucceed) throws Exception {
        List<Sent> all = new ArrayList<>();
        Map<String, String> releases = new HashMap<>();
        HostCaller.Transport transport = (host, release, call, listener) -> {
            all.add(new Sent(
                    host,
                    call.request(),
                    new Envelope(release, call.request()).toFrame().text()));
            Answer answer = new Answer(0, honestAnswer(host, call.request(), releases), List.of());
            return CompletableFuture.completedFuture(host.equals(HOSTILE) ? hostile.apply(answer) : answer);
        };
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new PrintStream(text, true, StandardCharsets.UTF_8),
                new PrintStream(text, true, StandardCharsets.UTF_8));
        try {
            new PlanRunner(
                            arguments(command, terminal),
                            terminal,
                            new Distribution(folder.resolve("muster-9")),
                            new HostCaller(transport, terminal),
                            false)
                    .run();
        } catch (CommandFailure e) {
            assertThat(mustSucceed)
                    .as("%s: %s", text.toString(StandardCharsets.UTF_8), e.getMessage())
                    .isFalse();
        }
        assertThat(text.toString(StandardCharsets.UTF_8)).doesNotContain("\u001b");
        return all;
    }

    private Arguments arguments(String command, Terminal terminal) throws IOException {
        String tls = folder.resolve("tls").toString();
        String manifest = folder.resolve("orders.yaml").toString();
        ServiceArguments service =
                new ServiceArguments(new ServiceTarget(manifest, List.of("delta", "epsilon"), List.of()), tls, false);
        InputStream input = InputStream.nullInputStream();
        return switch (command) {
            case "deploy" ->
                service.of(
                        new ServiceCommand.Deploy(
                                manifest, List.of(), Optional.empty(), Optional.empty(), Duration.ofMinutes(1), ""),
                        input,
                        terminal);
            case "rollback" -> service.of(new ServiceCommand.Rollback(Optional.empty()), input, terminal);
            default ->
                ArgumentParser.parse(List.of((command + " --tls " + tls).split(" ", -1)), () -> {})
                        .orElseThrow();
        };
    }

    private static List<String> honestAnswer(String host, HostRequest request, Map<String, String> releases) {
        if (request instanceof ServiceChange.Deploy deploy) {
            releases.put(host, deploy.release());
        } else if (request instanceof ServiceChange.RollBack back) {
            releases.put(host, back.release());
        }
        String current = releases.getOrDefault(host, OLD);
        String common =
                "hostname %1$s\nkeeper-name %1$s\nlayout separate\nkeeper runs\nauthority Q0E=\nendpoints alpha:7440\n"
                        .formatted(host);
        String backups = host.equals("epsilon") ? "backups /var/backups/muster\n" : "";
        String role = !host.equals("alpha") ? backups + "service orders\nstate none" : """
                node n1
                member n1=alpha:7440 alpha
                address-of-alpha 10.0.0.5
                tls yes
                data /var/lib/muster
                bootstrap off
                backups /var/backups/muster
                inventory alpha alpha backups node=n1
                inventory delta delta services
                inventory epsilon epsilon backups services
                state listening""";
        String address = host.equals("alpha") ? "10.0.0.5" : "10.0.1." + host.length();
        String text = switch (request.label()) {
            case "survey" -> "clock 1000\naddress " + address + "\naddresses " + address + "\n" + common + role;
            case "survey keeper" -> common + "complete";
            case "survey service" ->
                "release %1$s current\nrelease %2$s earlier\nmanifest %1$s\nkept %1$s\nkept %2$s\ncertificate\nfree 9999999\ncomplete"
                        .formatted(current, current.equals(OLD) ? OLDER : OLD);
            case "check rollback" -> "complete";
            case "check units" -> "checked yes";
            default -> "";
        };
        return text.lines().toList();
    }

    private static Answer damaged(Answer honest, Random random) {
        List<String> lines = new ArrayList<>(honest.output());
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            String value = VALUES.get(random.nextInt(VALUES.size()));
            String key = KEYS.get(random.nextInt(KEYS.size()));
            int line = random.nextInt(lines.size() + 1);
            switch (random.nextInt(12)) {
                case 0 -> lines.subList(line, lines.size()).clear();
                case 1 -> lines.addAll(Collections.nCopies(random.nextInt(10) == 0 ? 30_000 : 3, key + " a"));
                case 2 -> {
                    return new Answer(
                            List.of(1, 8, Answer.NO_ANSWER, Answer.UNFIT).get(random.nextInt(4)),
                            lines,
                            List.of(value));
                }
                case 3 ->
                    lines.add(List.of(
                                    "pending rollback %s none",
                                    "pending deploy " + OLD + " %s",
                                    "release %s earlier",
                                    "inventory %1$s %1$s services")
                            .get(random.nextInt(4))
                            .formatted(value));
                case 4, 5, 6 -> {
                    if (line < lines.size()) {
                        lines.set(line, lines.get(line).split(" ", 2)[0] + " " + value);
                    }
                }
                default -> lines.add(key + " " + value);
            }
        }
        return new Answer(0, lines, List.of());
    }
}
