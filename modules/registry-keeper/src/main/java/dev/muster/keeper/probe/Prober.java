// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.manifest.Template;
import dev.muster.keeper.process.DaemonThreads;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs health checks. A check that does not finish before its timeout has failed. Thread-safe. */
public final class Prober implements AutoCloseable {
    private static final File DEV_NULL = new File("/dev/null");
    private static final Set<String> INHERITED_VARIABLES = Set.of("PATH", "HOME", "LANG", "LC_CTYPE", "LC_ALL");
    private static final int MIN_SUCCESS_STATUS = 200;
    private static final int MIN_ERROR_STATUS = 400;

    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("muster-probe"));

    /** Runs one check. The future never fails, and completes no later than the timeout. */
    public CompletableFuture<Boolean> probe(Target target, Map<String, Integer> ports, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> run(target, ports, timeout), threads)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> false);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private static boolean run(Target target, Map<String, Integer> ports, Duration timeout) {
        try {
            if (target instanceof Target.Tcp tcp) {
                int port = Integer.parseInt(Template.fill(tcp.port(), ports));
                return canConnect(host(tcp.host(), port), port, timeout);
            }
            if (target instanceof Target.Http http) {
                return httpSucceeds(Template.fill(http.url(), ports), timeout);
            }
            if (target instanceof Target.Grpc grpc) {
                int port = Integer.parseInt(Template.fill(grpc.port(), ports));
                return GrpcHealth.isServing(host(grpc.host(), port), port, grpc.service(), timeout);
            }
            return commandSucceeds(
                    ((Target.Exec) target)
                            .argv().stream()
                                    .map(argument -> Template.fill(argument, ports))
                                    .toList(),
                    timeout);
        } catch (IOException | IllegalArgumentException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static String host(String host, int port) throws IOException {
        return host.equals(Target.ANY_ADDRESS)
                ? ListeningSockets.addressOf(port).getHostAddress()
                : host;
    }

    private static boolean canConnect(String host, int port, Duration timeout) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), millis(timeout));
            return true;
        }
    }

    private static boolean httpSucceeds(String url, Duration timeout) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            connection.setConnectTimeout(millis(timeout));
            connection.setReadTimeout(millis(timeout));
            connection.setInstanceFollowRedirects(false);
            connection.setUseCaches(false);
            int code = connection.getResponseCode();
            return code >= MIN_SUCCESS_STATUS && code < MIN_ERROR_STATUS;
        } finally {
            connection.disconnect();
        }
    }

    private static boolean commandSucceeds(List<String> argv, Duration timeout)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(argv)
                .redirectErrorStream(true)
                .redirectInput(DEV_NULL)
                .redirectOutput(DEV_NULL);
        builder.environment().keySet().retainAll(INHERITED_VARIABLES);
        Process process = builder.start();
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    private static int millis(Duration timeout) {
        return Math.toIntExact(Math.min(timeout.toMillis(), Integer.MAX_VALUE));
    }
}
