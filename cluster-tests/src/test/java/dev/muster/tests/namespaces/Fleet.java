// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static java.util.Objects.requireNonNull;

import dev.muster.tests.languages.Program;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** One process for each language. Each round has new clients, with evenly spread homes. Not thread-safe. */
final class Fleet {
    private static final int SHORT_TTL_SECONDS = 5;
    private static final String JAVA = "java";

    private final Lab lab;
    private final Map<String, Dialogue> programs = new TreeMap<>();
    private final List<Report> reports = new CopyOnWriteArrayList<>();

    /**
     * A client of one round.
     *
     * @param ttl of its lease and its lock, in seconds; 0 for the defaults
     * @param home the host to which it connects first
     */
    record Client(String name, String language, Role role, int ttl, Host home) {
        boolean isJava() {
            return language.equals(JAVA);
        }
    }

    Fleet(Lab lab) {
        this.lab = lab;
        launch("python", Program.python(), "-B", Lab.SCRIPTS + "/clients.py");
        launch("nodejs", Program.node(), Lab.SCRIPTS + "/clients.mjs");
        launch(JAVA, lab.java(JavaClients.class));
    }

    private void launch(String language, String... command) {
        Map<String, String> variables = new HashMap<>(Lab.CREDENTIALS);
        variables.put("PYTHONPATH", Program.PROJECT + "/integrations/python/src");
        variables.put("MUSTER_LOG_LEVEL", "DEBUG");
        Process process = lab.clients.start(language, variables, command);
        programs.put(language, new Dialogue(language, process, line -> reports.add(Report.parse(line))));
    }

    /** Starts clients that know these hosts, and returns when they have their registrations and locks. */
    List<Client> start(String round, List<Host> hosts) {
        reports.clear();
        lab.operator.ask("keyspace " + round);
        List<List<Client>> clients = inEachLanguage(language -> start(round, hosts, language));
        inEachLanguage(language -> program(language).ask("write"));
        return clients.stream().flatMap(List::stream).toList();
    }

    private List<Client> start(String round, List<Host> hosts, String language) {
        record Group(Role role, int ttl, int size) {}
        int each = lab.nodes.size();
        List<Group> groups = language.equals(JAVA)
                ? List.of(
                        new Group(Role.BUSY, 0, 1),
                        new Group(Role.BEACON, 0, 1),
                        new Group(Role.WRITER, 0, each),
                        new Group(Role.DIRECT, SHORT_TTL_SECONDS, each),
                        new Group(Role.HOLDER, 0, each),
                        new Group(Role.HOLDER, SHORT_TTL_SECONDS, each))
                : List.of(new Group(Role.WRITER, SHORT_TTL_SECONDS, each), new Group(Role.HOLDER, 0, each));
        List<Client> clients = new ArrayList<>();
        for (Group group : groups) {
            for (int i = 0; i < group.size(); i++) {
                List<Host> order = new ArrayList<>(hosts);
                Collections.rotate(order, -i);
                String name = round + "-" + language + "-" + group.role().title() + "-" + clients.size();
                String endpoints = Lab.endpoints(order, language.equals(JAVA) ? Lab.CLIENT_PORT : Lab.HTTP_PORT);
                program(language)
                        .ask("start %s %s %s %d %s".formatted(round, name, group.role(), group.ttl(), endpoints));
                clients.add(new Client(name, language, group.role(), group.ttl(), order.get(0)));
            }
        }
        return clients;
    }

    /** Makes the busy client send this many writes of 4 KB at once. Does not wait for them. */
    void writeLarge(int count) {
        program(JAVA).ask("large " + count);
    }

    /** Returns the reports since the start of the round. Those of each client are in order. Thread-safe. */
    List<Report> reports() {
        return List.copyOf(reports);
    }

    void stop() {
        inEachLanguage(language -> program(language).ask("stop"));
    }

    private <T> List<T> inEachLanguage(Function<String, T> work) {
        List<CompletableFuture<T>> running = programs.keySet().stream()
                .map(language ->
                        CompletableFuture.supplyAsync(() -> work.apply(language), task -> new Thread(task).start()))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private Dialogue program(String language) {
        return requireNonNull(programs.get(language));
    }
}
