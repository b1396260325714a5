// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.micro;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.muster.SingleNode;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.support.Postgres;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures numbers a second in alternating rounds, for {@code benchmarks/numbers.sh}. */
public final class NumberRates {
    private static final int ROUNDS = 5;
    private static final int BATCH = 10_000;
    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    /** The output of pgbench, and of the scripts. */
    private static final Pattern RATE = Pattern.compile("tps = ([\\d.]+)");
    /** Keeps the compiler from omitting the numbers. */
    private static final AtomicLong SINK = new AtomicLong();

    private final List<Row> rows = new ArrayList<>();

    private record Row(String name, @Nullable Row baseline, Callable<Double> round, List<Double> rates) {
        double median() {
            return rates.stream().sorted().toList().get(rates.size() / 2);
        }
    }

    private NumberRates() {}

    /** With {@code --smoke}, runs one round without a warm-up. */
    public static void main(String[] arguments) throws Exception {
        if (!List.of("--smoke", "--no-build").containsAll(List.of(arguments))) {
            throw new IllegalArgumentException(List.of(arguments) + " (expected: --smoke, --no-build)");
        }
        Path tools = Path.of(System.getProperty("bench.postgres"));
        try (SingleNode node = SingleNode.plaintext(
                        MusterCluster.KIND, Path.of("benchmarks/target/numbers").toAbsolutePath());
                Postgres database = new Postgres(tools);
                MusterClient client = MusterClient.builder()
                        .endpoints("127.0.0.1:" + node.port())
                        .requestTimeout(Duration.ofMinutes(1))
                        .connect()) {
            client.keyspaces().create(KeyspaceSpec.of("invoice").rate(1_000_000_000));
            database.sql("create sequence invoice");
            NumberRates table = new NumberRates();
            table.addJava(client.keyspace("invoice"));
            String http = "127.0.0.1:" + (node.port() + 2);
            table.addScript("Python", "python3", "benchmarks/numbers/take.py", http);
            table.addScript("Node.js", "node", "benchmarks/numbers/take.mjs", http);
            for (int clients : List.of(1, 4)) {
                table.add(
                        "PostgreSQL nextval, connections: " + clients,
                        null,
                        () -> rateOf(
                                tools + "/pgbench",
                                "-n",
                                "-Mprepared",
                                "-T1",
                                "-c" + clients,
                                "-fbenchmarks/numbers/nextval.sql",
                                database.url()));
            }
            if (List.of(arguments).contains("--smoke")) {
                table.measure(1);
            } else {
                table.measure(2);
                table.rows.forEach(row -> row.rates().clear());
                table.measure(ROUNDS);
            }
            table.print();
        }
    }

    private void addJava(Keyspace keyspace) {
        AtomicLong counter = new AtomicLong();
        for (int threads : List.of(1, 4)) {
            Row baseline =
                    add("AtomicLong, threads: " + threads, null, () -> rateOnThreads(threads, () -> batch(counter)));
            add(
                    "Java with a reserve, threads: " + threads,
                    baseline,
                    () -> rateOnThreads(threads, () -> batch(keyspace)));
        }
    }

    private void addScript(String language, String runtime, String script, String endpoint) {
        Row baseline =
                add(language + ", a call for each number", null, () -> rateOf(runtime, script, endpoint, "0", "1"));
        add(language + " with a reserve", baseline, () -> rateOf(runtime, script, endpoint, "600", "1"));
    }

    private Row add(String name, @Nullable Row baseline, Callable<Double> round) {
        Row row = new Row(name, baseline, round, new ArrayList<>());
        rows.add(row);
        return row;
    }

    private void measure(int rounds) throws Exception {
        for (int round = 0; round < rounds; round++) {
            for (Row row : rows) {
                row.rates().add(row.round().call());
            }
        }
    }

    private void print() {
        System.out.println("| Numbers a second | Median | Range | Ratio to the row above |\n|---|---|---|---|");
        for (Row row : rows) {
            Row baseline = row.baseline();
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,.0f | %,.0f to %,.0f | %s |%n",
                    row.name(),
                    row.median(),
                    Collections.min(row.rates()),
                    Collections.max(row.rates()),
                    baseline == null ? "" : String.format(Locale.ROOT, "%,.2f", row.median() / baseline.median()));
        }
    }

    /** Each subject has its own loop, so that the compiler inlines its call. */
    private static long batch(AtomicLong counter) {
        long sum = 0;
        for (int i = 0; i < BATCH; i++) {
            sum += counter.getAndIncrement();
        }
        return sum;
    }

    private static long batch(Keyspace keyspace) {
        long sum = 0;
        for (int i = 0; i < BATCH; i++) {
            sum += keyspace.nextLong();
        }
        return sum;
    }

    private static double rateOnThreads(int threads, LongSupplier batch) {
        long start = System.nanoTime();
        List<CompletableFuture<Long>> counts = Stream.generate(() ->
                        CompletableFuture.supplyAsync(() -> count(batch, start), task -> new Thread(task).start()))
                .limit(threads)
                .toList();
        return counts.stream().mapToLong(CompletableFuture::join).sum() * 1e9 / (System.nanoTime() - start);
    }

    private static long count(LongSupplier batch, long start) {
        long count = 0;
        for (; System.nanoTime() - start < ROUND_NANOS; count += BATCH) {
            SINK.set(batch.getAsLong());
        }
        return count;
    }

    private static double rateOf(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher rate = RATE.matcher(output);
        if (process.waitFor() != 0 || !rate.find()) {
            throw new IOException(List.of(command) + " failed: " + output);
        }
        return Double.parseDouble(rate.group(1));
    }
}
