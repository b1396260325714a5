// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The program that {@link Writes} runs in the network of a {@link Rack}. */
final class WriteProgram {
    private static final int SERVICES = 10;
    private static final int PER_SECOND = 50;
    private static final long TIMEOUT_SECONDS = 60;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    /** The registrations end with the session, which has to outlive a time without the cluster. */
    private static final Duration SESSION_TTL = Duration.ofMinutes(30);

    private WriteProgram() {}

    /**
     * {@code write FILE ENDPOINTS} writes registrations until there is a line of input, and then the acknowledged ones to the
     * file: the time in milliseconds, service and id. They stay listed until the program is killed. {@code read FILE ENDPOINTS} ends with 1 if an endpoint lacks one of them.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path file = Path.of(arguments[1]);
        List<String> endpoints = List.of(arguments[2].split(",", -1));
        if (arguments[0].equals("write")) {
            write(file, endpoints);
        } else {
            System.exit(read(file, endpoints));
        }
    }

    /** Does not wait for answers before the next write, so a gap between them is caused by the registry. */
    private static void write(Path file, List<String> endpoints) throws IOException, InterruptedException {
        List<CompletableFuture<String>> answers = new ArrayList<>();
        CountDownLatch firstSecond = new CountDownLatch(PER_SECOND);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (MusterClient client = connect(endpoints)) {
            var _ = timer.scheduleAtFixedRate(
                    () -> {
                        int number = answers.size();
                        InstanceKey key = InstanceKey.of("writes-" + number % SERVICES, "i-" + number);
                        ServiceInstance instance = ServiceInstance.of(key).endpoint("grpc", "127.0.0.1", 9_000);
                        answers.add(client.writeAsync(Change.register(instance)).thenApply(written -> {
                            firstSecond.countDown();
                            return System.currentTimeMillis() + " " + key.service() + " " + key.id();
                        }));
                    },
                    0,
                    TimeUnit.SECONDS.toMillis(1) / PER_SECOND,
                    TimeUnit.MILLISECONDS);
            if (!firstSecond.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the first writes are not acknowledged after " + TIMEOUT_SECONDS + " s");
            }
            System.out.println("writing");
            int input = System.in.read();
            timer.shutdown();
            if (input < 0 || !timer.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the test has ended");
            }
            List<String> acknowledged = answers.stream()
                    .map(answer -> answer.exceptionally(failure -> "").join())
                    .filter(line -> !line.isEmpty())
                    .sorted()
                    .toList();
            Files.write(file, acknowledged);
            System.err.println(acknowledged.size() + " writes acknowledged, " + (answers.size() - acknowledged.size())
                    + " refused or of unknown fate");
            System.out.println("written");
            while (System.in.read() >= 0) {
                // The rest of the line; the next input is the end.
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private static int read(Path file, List<String> endpoints) throws IOException {
        Map<String, Set<String>> idsByService = Files.readAllLines(file).stream()
                .map(line -> line.split(" ", -1))
                .collect(Collectors.groupingBy(
                        words -> words[1],
                        Collectors.mapping(words -> words[2], Collectors.toCollection(TreeSet::new))));
        int missing = 0;
        for (String endpoint : endpoints) {
            try (MusterClient client = connect(List.of(endpoint))) {
                for (Consistency consistency : List.of(Consistency.LINEARIZABLE, Consistency.LOCAL)) {
                    for (Map.Entry<String, Set<String>> service : idsByService.entrySet()) {
                        Set<String> lost = new TreeSet<>(service.getValue());
                        client.lookup(LookupQuery.of(service.getKey())
                                        .withNotServing()
                                        .consistency(consistency))
                                .instances()
                                .forEach(found -> lost.remove(found.id()));
                        missing += lost.size();
                        if (!lost.isEmpty()) {
                            System.out.println(endpoint + " lacks " + service.getKey() + " " + lost);
                        }
                    }
                }
            }
        }
        return missing == 0 && !idsByService.isEmpty() ? 0 : 1;
    }

    /** Uses only these nodes, with the TLS files in the variables of commands. */
    private static MusterClient connect(List<String> endpoints) {
        Map<String, String> variables = System.getenv();
        MusterClient.Builder client = MusterClient.builder()
                .clientName("writes")
                .endpoints(endpoints.toArray(String[]::new))
                .discovery(false)
                .sessionTtl(SESSION_TTL)
                .requestTimeout(REQUEST_TIMEOUT);
        TlsFiles.parse(
                        variables.getOrDefault("MUSTER_CACERT", ""),
                        variables.getOrDefault("MUSTER_CERT", ""),
                        variables.getOrDefault("MUSTER_KEY", ""))
                .ifPresent(client::tls);
        return client.connect();
    }
}
