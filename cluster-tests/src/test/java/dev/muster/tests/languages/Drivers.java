// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A {@link JavaDriver} and its equals in other languages. All get each command at once; "@" in it stands for the language. */
final class Drivers {
    static final List<String> LANGUAGES = List.of("java", "nodejs", "python");
    static final List<String> OVER_HTTP = List.of("nodejs", "python");

    private static final int HTTP_PORT_OFFSET = 2;
    private static final Pattern ANSWER = Pattern.compile("(?m)^= (.*)\n");
    private static final Path SOURCES = Program.PROJECT.resolve("cluster-tests/src/test/resources/languages");

    private final Map<String, Driver> drivers;

    private record Driver(Child program, AtomicInteger commands) {
        String answer() {
            return await("an answer, see " + program.log())
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .failFast(() ->
                            assertThat(program.isAlive()).as(program::output).isTrue())
                    .until(
                            () -> ANSWER.matcher(program.output())
                                    .results()
                                    .skip(commands.get() - 1L)
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow()
                    .group(1);
        }
    }

    private Drivers(Map<String, Driver> drivers) {
        this.drivers = drivers;
    }

    /** The clients know all nodes and a dead endpoint, unless the variables say something else. */
    static Drivers start(TestCluster cluster, List<String> languages, Map<String, String> settings) {
        String dead = ",127.0.0.1:" + cluster.sparePort();
        Map<String, String> variables = new HashMap<>(settings);
        variables.putIfAbsent("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()) + dead);
        variables.putIfAbsent("MUSTER_HTTP_ENDPOINTS", httpEndpoints(cluster) + dead);
        variables.put(
                "PYTHONPATH", Program.PROJECT.resolve("integrations/python/src").toString());
        variables.put("CLASSPATH", System.getProperty("java.class.path"));
        Map<String, Driver> drivers = new TreeMap<>();
        for (String language : languages) {
            Child program = cluster.closedWithCluster(Program.start(cluster.folder(), variables, command(language)));
            drivers.put(language, new Driver(program, new AtomicInteger()));
        }
        return new Drivers(drivers);
    }

    private static String[] command(String language) {
        return switch (language) {
            case "python" -> new String[] {Program.python(), SOURCES + "/driver.py"};
            case "nodejs" -> new String[] {Program.node(), SOURCES + "/driver.mjs"};
            default ->
                new String[] {Jvm.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", JavaDriver.class.getName()};
        };
    }

    static int httpPort(TestNode node) {
        return node.port() + HTTP_PORT_OFFSET;
    }

    static String httpEndpoints(TestCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> "127.0.0.1:" + httpPort(node))
                .collect(Collectors.joining(","));
    }

    Drivers only(List<String> languages) {
        Map<String, Driver> some = new TreeMap<>(drivers);
        some.keySet().retainAll(languages);
        return new Drivers(some);
    }

    void send(String command) {
        drivers.forEach((language, driver) -> {
            driver.commands().incrementAndGet();
            driver.program().send(command.replace("@", language));
        });
    }

    /** Waits for the answers to the last command, by language. */
    Map<String, String> answers() {
        Map<String, String> answers = new TreeMap<>();
        drivers.forEach((language, driver) -> answers.put(language, driver.answer()));
        return answers;
    }

    /** Executes a command whose answers have to be numbers. */
    Map<String, Long> numbers(String command) {
        send(command);
        expectAnswers(command, "\\d+");
        Map<String, Long> numbers = new TreeMap<>();
        answers().forEach((language, answer) -> numbers.put(language, Long.parseLong(answer)));
        return numbers;
    }

    void execute(String command) {
        expect(command, "ok");
    }

    void expect(String command, String pattern) {
        send(command);
        expectAnswers(command, pattern);
    }

    void expectAnswers(String command, String pattern) {
        Map<String, String> answers = answers();
        assertThat(answers.values())
                .as("%s: %s", command, answers)
                .isNotEmpty()
                .allMatch(answer -> answer.matches(pattern), pattern);
    }

    void eventually(String command, String pattern) {
        await().pollInterval(Duration.ofMillis(100)).untilAsserted(() -> expect(command, pattern));
    }

    void signal(String name) {
        drivers.values().forEach(driver -> driver.program().signal(name));
    }
}
