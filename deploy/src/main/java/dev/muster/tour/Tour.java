// SPDX-License-Identifier: Apache-2.0
package dev.muster.tour;

import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/**
 * The main class of {@code muster tour}. The scripts of the distribution call its commands:
 *
 * <ul>
 *   <li>{@code greet} registers a service, finds it through another node, and calls it.
 *   <li>{@code fall} makes the {@link Demo} crash, and waits until the keeper has restarted it.
 *   <li>{@code train} creates the load for {@code muster archive}, with the nodes {@code n1} and {@code n2}.
 *   <li>{@code listen} listens on the endpoints until the end of input. {@code hosts.sh} tests the network with it
 *       before the nodes run.
 *   <li>{@code await} waits up to {@code --seconds} until the nodes at the endpoints are healthy and the members of the
 *       cluster are exactly those in {@code --members}.
 *   <li>{@code check} does the same, then registers an instance, reads it from each node, and deregisters it.
 *   <li>{@code spare} waits up to {@code --seconds} until a majority of {@code --members}, which have to be those of the
 *       cluster, is healthy without counting the node {@code --node}, so that this node can be stopped.
 * </ul>
 *
 * <p>Messages go to standard error.
 */
public final class Tour {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int INVALID = 3;
    /** The commands that wait for a state of the cluster. */
    private static final List<String> CHECKS = List.of("await", "check", "spare");

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    private Tour() {}

    /** Runs one of the commands. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) throws IOException, InterruptedException {
        Map<String, String> options = new TreeMap<>();
        for (int i = 1; i + 1 < arguments.size(); i += 2) {
            options.put(arguments.get(i), arguments.get(i + 1));
        }
        String command = arguments.isEmpty() ? "" : arguments.get(0);
        String members = options.get("--members");
        if (!options.containsKey("--endpoints") || (CHECKS.contains(command) && members == null)) {
            return usage();
        }
        List<String> endpoints = List.of(options.get("--endpoints").split(","));
        return switch (command) {
            case "greet" -> greet(endpoints);
            case "fall" -> crashDemo(endpoints);
            case "train" -> train(endpoints);
            case "listen" -> Listener.run(endpoints);
            default ->
                members == null || !CHECKS.contains(command)
                        ? usage()
                        : check(command, endpoints, List.of(members.split(",")), options);
        };
    }

    private static int usage() {
        System.err.println("usage: muster tour greet|fall|train|listen|await|check|spare --endpoints HOST:PORT,..."
                + " [--members NODE,...] [--node NODE] [--seconds SECONDS]");
        return INVALID;
    }

    private static int greet(List<String> endpoints) throws IOException, InterruptedException {
        try (MusterClient client = connect("tour", endpoints);
                Greeter greeter = Greeter.start()) {
            greeter.register(client);
            greeter.findAndCallThrough(endpoints.get(endpoints.size() > 1 ? 1 : 0));
        }
        return OK;
    }

    private static int train(List<String> endpoints) throws InterruptedException {
        try (MusterClient client = connect("training", endpoints)) {
            new Training(client).run(List.of("n1", "n2"));
        }
        return OK;
    }

    private static int check(String command, List<String> endpoints, List<String> members, Map<String, String> options)
            throws InterruptedException {
        Duration timeout = Duration.ofSeconds(Long.parseLong(options.getOrDefault("--seconds", "0")));
        try (MusterClient client = connect("tour-" + command, endpoints)) {
            ClusterCheck cluster = new ClusterCheck(client.cluster()::status, members);
            boolean passed = switch (command) {
                case "await" -> cluster.awaitHealthy(timeout);
                case "check" -> cluster.awaitHealthy(timeout) && isListedByAll(client, endpoints);
                default -> cluster.awaitSpare(options.getOrDefault("--node", ""), timeout);
            };
            return passed ? OK : FAILED;
        }
    }

    /** Registers an instance, reads it from each node, and deregisters it. */
    private static boolean isListedByAll(MusterClient client, List<String> endpoints) {
        ServiceInstance instance = ServiceInstance.of(
                        "muster-check", "check-" + ProcessHandle.current().pid())
                .endpoint("tcp", "localhost", 1);
        List<String> missing;
        try (Registration registration = client.register(instance)) {
            InstanceKey key = registration.instance().key();
            missing = endpoints.stream().filter(node -> !isListed(key, node)).toList();
        }
        if (!missing.isEmpty()) {
            System.err.println(
                    instance.id() + " was just registered and is not listed by " + String.join(", ", missing));
        }
        return missing.isEmpty();
    }

    private static boolean isListed(InstanceKey key, String node) {
        try (MusterClient client = connect("tour-check", List.of(node))) {
            return !client.lookup(LookupQuery.of(key.service()).id(key.id()).withNotServing())
                    .instances()
                    .isEmpty();
        }
    }

    private static int crashDemo(List<String> endpoints) throws InterruptedException {
        try (MusterClient client = connect("tour-fall", endpoints)) {
            DemoCrashes crashes = new DemoCrashes(client);
            crashes.kill();
            crashes.runOutOfMemory();
            return OK;
        } catch (TimeoutException e) {
            System.err.println("  " + e.getMessage());
            return FAILED;
        }
    }

    /** Creates a client that uses only these nodes, with the TLS files in the variables that commands read. */
    static MusterClient connect(String name, List<String> endpoints) {
        Map<String, String> environment = System.getenv();
        MusterClient.Builder client = MusterClient.builder()
                .clientName(name)
                .endpoints(endpoints.toArray(String[]::new))
                .discovery(false)
                .requestTimeout(REQUEST_TIMEOUT);
        TlsFiles.parse(
                        environment.getOrDefault("MUSTER_CACERT", ""),
                        environment.getOrDefault("MUSTER_CERT", ""),
                        environment.getOrDefault("MUSTER_KEY", ""))
                .ifPresent(client::tls);
        return client.connect();
    }
}
