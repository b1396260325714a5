// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.awaitility.Awaitility.await;

import dev.muster.server.config.ServerConfig;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.StatusResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The whole nodes of a new cluster that requires TLS, in one process. Not thread-safe. */
final class Founders implements AutoCloseable {
    static final String CLUSTER = "main";

    private final Path tls;
    private final Path data;
    private final List<String> addresses;
    private final List<MusterServer> running = new ArrayList<>();

    /** The nodes are {@code n0}, {@code n1} and so on. {@code tls} has their certificates, and {@code data} a folder for each. */
    Founders(Path tls, Path data, List<String> addresses) {
        this.tls = tls;
        this.data = data;
        this.addresses = addresses;
    }

    /** Founds a cluster, and ends like a killed process. The arguments are those of the constructor. */
    public static void main(String[] arguments) throws Exception {
        int code = 1;
        try {
            Founders founders = new Founders(
                    Path.of(arguments[0]),
                    Path.of(arguments[1]),
                    Stream.of(arguments).skip(2).toList());
            founders.start("1s");
            founders.awaitReady();
            code = 0;
        } catch (Exception e) {
            LoggerFactory.getLogger(Founders.class).error("the founding has failed", e);
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }

    /** Starts all nodes, and returns when each is a member. */
    void start(String electionTimeout) throws InterruptedException, ExecutionException {
        List<Callable<MusterServer>> starts = IntStream.range(0, addresses.size())
                .mapToObj(node -> config(node, electionTimeout))
                .<Callable<MusterServer>>map(config -> () -> MusterServer.start(config, (cause, text, why) -> {
                    throw new AssertionError(text, why);
                }))
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<MusterServer> started : threads.invokeAll(starts)) {
                running.add(started.get());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the status of each node as soon as it serves. */
    List<StatusResponse> awaitReady() {
        try (PeerCalls calls = new PeerCalls(NodeTls.of(config(0, "1s").tls()))) {
            return addresses.stream()
                    .map(address -> await().atMost(Hang.LIMIT)
                            .pollInterval(Duration.ofMillis(20))
                            .ignoreExceptions()
                            .until(() -> calls.status(address).get(), StatusResponse::getReady))
                    .toList();
        }
    }

    private ServerConfig config(int node, String electionTimeout) {
        String peers = IntStream.range(0, addresses.size())
                .mapToObj(each -> "n" + each + "=" + addresses.get(each))
                .collect(Collectors.joining(","));
        return ServerConfigLoader.load(
                        List.of(
                                "--cluster=" + CLUSTER,
                                "--node=n" + node,
                                "--data=" + data.resolve("n" + node),
                                "--peers=" + peers,
                                "--bootstrap=on",
                                "--election.timeout=" + electionTimeout,
                                "--tls.mode=require",
                                "--tls.ca=" + tls.resolve("ca.pem"),
                                "--tls.cert=" + tls.resolve("n" + node + ".pem"),
                                "--tls.key=" + tls.resolve("n" + node + "-key.pem")),
                        Map.of())
                .config();
    }

    /** Ends all nodes as a crash does. They can be started again. */
    @Override
    public void close() {
        running.forEach(MusterServer::abort);
        running.clear();
    }
}
