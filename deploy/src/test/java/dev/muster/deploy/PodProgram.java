// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.tls.TlsFiles;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The programs that {@link ClientPods} runs. They have to stay one class file, and to work with the client of the previous release. */
final class PodProgram {
    private static final int WRITE_MILLIS = 250;
    private static final int WRITES_PER_CHECK = 8;
    private static final int BATCH = 120;
    private static final int FULL_PERCENT = 93;

    private final MusterClient client;
    private final Set<String> acknowledged = new HashSet<>();
    private int attempts;

    private PodProgram(MusterClient client) {
        this.client = client;
    }

    /** Takes {@code service}, {@code caller} or {@code filler}, and an endpoint. */
    public static void main(String[] arguments) throws InterruptedException {
        MusterClient.Builder client = MusterClient.builder().endpoints(arguments[1]);
        TlsFiles.parse("/tls/ca.crt", "/tls/tls.crt", "/tls/tls.key").ifPresent(client::tls);
        switch (arguments[0]) {
            case "service" -> new PodProgram(client.connect()).serve();
            case "caller" -> new PodProgram(client.connect()).call();
            default ->
                new PodProgram(client.requestTimeout(Duration.ofMinutes(1)).connect()).fill();
        }
        new CountDownLatch(1).await();
    }

    private void serve() {
        var _ = client.announce(ServiceInstance.of("shop", "shop-1").endpoint("http", "10.0.0.7", 8080));
    }

    /** Prints each list of the service, and writes without end. */
    private void call() {
        var unusedSubscription = client.view("shop")
                .onChange(list -> System.out.println("view "
                        + list.serving().stream()
                                .map(one -> one.id() + "@" + one.listing().incarnation())
                                .toList()));
        var unusedWrites = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(this::write, 0, WRITE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void write() {
        String id = "write-" + attempts++;
        try {
            client.writeDirect(Change.register(ServiceInstance.of("writes", id).endpoint("http", "10.0.0.8", 80)));
            acknowledged.add(id);
            if (acknowledged.size() % WRITES_PER_CHECK == 0) {
                Set<String> lost = new HashSet<>(acknowledged);
                client.lookup("writes", Consistency.LINEARIZABLE).instances().forEach(one -> lost.remove(one.id()));
                System.out.println((lost.isEmpty() ? "kept " : "lost " + lost + " of ") + acknowledged.size());
            }
        } catch (MusterException e) {
            System.out.println("failed " + id + ": " + e.getMessage());
        }
    }

    private void fill() {
        MemoryQuota quota = client.cluster().quota();
        int count = 0;
        while (quota.usedBytes() * 100 < quota.bytes() * FULL_PERCENT) {
            for (int i = 0; i < 5; i++, count += BATCH) {
                client.writeAllDirect(batch(count));
            }
            quota = client.cluster().quota();
        }
        System.out.println(
                "full with " + count + " instances, " + quota.usedBytes() + " of " + quota.bytes() + " bytes");
    }

    /** Instances like those of the second row in "Sizing" of the manual. */
    private static List<Change> batch(int first) {
        return IntStream.range(first, first + BATCH)
                .<Change>mapToObj(number ->
                        Change.register(ServiceInstance.of("service-" + number / 10, "instance-" + number)
                                .endpoint("http", "10.1." + number % 250 + ".1", 8080)
                                .endpoint("grpc", "10.1." + number % 250 + ".1", 9090)
                                .zone("zone-" + number % 3)
                                .version("1.2.3")
                                .metadata(Map.of("team", "shop", "tier", "web", "rack", "r" + number % 40))))
                .toList();
    }
}
