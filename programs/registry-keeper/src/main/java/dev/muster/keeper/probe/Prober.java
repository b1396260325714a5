// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import dev.muster.config.check.CheckProblem;
import dev.muster.host.ListenerTable;
import dev.muster.host.probe.ProbeClient;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.host.probe.ProbeRequest;
import dev.muster.host.probe.ProbeRequest.Protocol;
import dev.muster.host.probe.ProbeRequest.Sender;
import dev.muster.host.probe.ProbeTls;
import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.manifest.PortPlaceholders;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Runs health checks. A check that does not finish before its timeout has failed. Its thread is then interrupted, which closes its
 * connection or kills its command. Thread-safe.
 *
 * <p>The descendants of a command are killed too, apart from those whose parent has ended. Up to 256 probes run at
 * once; further ones wait, and their timeout begins when they run.
 */
public final class Prober implements AutoCloseable {
    private static final File DEV_NULL = new File("/dev/null");
    private static final Set<String> INHERITED_VARIABLES = Set.of("PATH", "HOME", "LANG", "LC_CTYPE", "LC_ALL");
    private static final int MAX_RUNNING = 256;
    private static final ProbeOutcome TIMEOUT = new ProbeOutcome.Failed(CheckProblem.TIMEOUT);
    private static final Set<ProbeOutcome> NOT_CONNECTED =
            Set.of(new ProbeOutcome.Failed(CheckProblem.REFUSED), new ProbeOutcome.Failed(CheckProblem.UNREACHABLE));

    private final ProbeThreads threads;
    private final ProbeClient sockets = new ProbeClient();

    /** Creates a prober that runs up to {@value #MAX_RUNNING} checks at once. */
    public Prober() {
        this(MAX_RUNNING);
    }

    Prober(int maxRunning) {
        this.threads = new ProbeThreads(maxRunning);
    }

    /**
     * Runs one check. The timeout begins when the check gets a thread, so that unresponsive targets, which occupy
     * threads, cannot make the check of a healthy target fail. The future never fails; cancelling it ends the check.
     */
    public CompletableFuture<ProbeOutcome> probe(Target target, Map<String, Integer> ports, Duration timeout) {
        return probe(target, ports, timeout, command -> {});
    }

    /** Like {@link #probe(Target, Map, Duration)}; {@code setup} may change how a command is started. */
    public CompletableFuture<ProbeOutcome> probe(
            Target target, Map<String, Integer> ports, Duration timeout, Consumer<ProcessBuilder> setup) {
        CompletableFuture<ProbeOutcome> result = new CompletableFuture<>();
        FutureTask<ProbeOutcome> check = new FutureTask<>(() -> outcome(target, ports, setup));
        var _ = result.whenComplete((outcome, cancelled) -> check.cancel(true));
        threads.execute(() -> {
            var unusedSame = result.completeOnTimeout(TIMEOUT, timeout.toMillis(), TimeUnit.MILLISECONDS);
            result.complete(run(check));
        });
        return result;
    }

    @Override
    public void close() {
        threads.close();
        sockets.close();
    }

    private static ProbeOutcome run(FutureTask<ProbeOutcome> check) {
        check.run();
        try {
            return check.get();
        } catch (ExecutionException e) {
            return outcomeOf(e.getCause());
        } catch (CancellationException e) {
            return TIMEOUT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ProbeOutcome.Unknown("the keeper ends");
        }
    }

    private static ProbeOutcome outcomeOf(@Nullable Throwable failure) {
        if (failure instanceof UnknownHostException) {
            return new ProbeOutcome.Failed(CheckProblem.UNKNOWN_NAME);
        }
        if (failure instanceof ConnectException) {
            return new ProbeOutcome.Failed(CheckProblem.REFUSED);
        }
        // Report only the message of an IOException. Other messages may quote a URL with a secret.
        return failure instanceof IOException
                ? new ProbeOutcome.Unknown(String.valueOf(failure.getMessage()))
                : new ProbeOutcome.Failed(CheckProblem.INVALID);
    }

    private ProbeOutcome outcome(Target target, Map<String, Integer> ports, Consumer<ProcessBuilder> setup)
            throws IOException, InterruptedException, ExecutionException {
        if (target instanceof Target.Tcp tcp) {
            int port = Integer.parseInt(PortPlaceholders.fill(tcp.port(), ports));
            return ask(new ProbeRequest(Sender.KEEPER, Protocol.TCP, "", "", null), host(tcp.host(), port), port);
        }
        if (target instanceof Target.Http http) {
            // Unlike URI, URL finds a host that has an underscore.
            URL url = URI.create(
                            URI.create(PortPlaceholders.fill(http.url(), ports)).toASCIIString())
                    .toURL();
            int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
            String authority = url.getHost() + (port == url.getDefaultPort() ? "" : ":" + port);
            String path = (url.getPath().isEmpty() ? "/" : "") + url.getFile();
            ProbeTls tls = url.getProtocol().equals("https") ? tls(url.getHost(), port) : null;
            Map<String, String> headers = http.headers().withPorts(ports);
            return ask(
                    new ProbeRequest(Sender.KEEPER, Protocol.HTTP, authority, path, tls, headers), url.getHost(), port);
        }
        if (target instanceof Target.Grpc grpc) {
            int port = Integer.parseInt(PortPlaceholders.fill(grpc.port(), ports));
            String host = host(grpc.host(), port);
            String authority = (host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]") + ":" + port;
            return ask(new ProbeRequest(Sender.KEEPER, Protocol.GRPC, authority, grpc.service(), null), host, port);
        }
        return execute(
                ((Target.Exec) target)
                        .argv().stream()
                                .map(argument -> PortPlaceholders.fill(argument, ports))
                                .toList(),
                setup);
    }

    /**
     * Probes the first address of the host. For gRPC, probes the first one that accepts a connection, as a gRPC channel
     * does.
     */
    private ProbeOutcome ask(ProbeRequest request, String host, int port)
            throws IOException, InterruptedException, ExecutionException {
        ProbeOutcome last = new ProbeOutcome.Failed(CheckProblem.UNKNOWN_NAME);
        for (InetAddress address : InetAddress.getAllByName(host)) {
            CompletableFuture<ProbeOutcome> outcome = new CompletableFuture<>();
            CompletableFuture<Runnable> abort = CompletableFuture.supplyAsync(
                    () -> sockets.start(request, new InetSocketAddress(address, port), outcome::complete),
                    sockets.thread());
            try {
                last = outcome.get();
                if (request.protocol() != Protocol.GRPC || !NOT_CONNECTED.contains(last)) {
                    break;
                }
            } finally {
                var _ = abort.thenAcceptAsync(Runnable::run, sockets.thread());
            }
        }
        return last;
    }

    /**
     * The TLS settings of an HTTPS probe. The JVM must trust the certificate, and the certificate must name the host.
     */
    private static ProbeTls tls(String host, int port) {
        ProbeTls.Engines engines = (allocator, peer, needsJdk) -> {
            SSLContext context = SSLContext.getDefault();
            SSLEngine engine = peer == null ? context.createSSLEngine() : context.createSSLEngine(peer, port);
            engine.setUseClientMode(true);
            return engine;
        };
        return new ProbeTls(engines, host, "", true);
    }

    private static String host(String host, int port) throws IOException {
        return host.equals(Target.ANY_ADDRESS)
                ? ListenerTable.read(port).addresses().stream()
                        .findFirst()
                        .orElseThrow(() -> new ConnectException("no process listens on port " + port))
                        .getHostAddress()
                : host;
    }

    private static ProbeOutcome execute(List<String> argv, Consumer<ProcessBuilder> setup)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(argv)
                .redirectErrorStream(true)
                .redirectInput(DEV_NULL)
                .redirectOutput(DEV_NULL);
        builder.environment().keySet().retainAll(INHERITED_VARIABLES);
        setup.accept(builder);
        Process process = builder.start();
        try {
            int code = process.waitFor();
            return code == 0 ? ProbeOutcome.PASSED : new ProbeOutcome.Failed(new CheckProblem("exit " + code));
        } catch (InterruptedException e) {
            // Also kill the descendants, because a script often waits for a child. List them first: they can be found
            // only while their parent lives.
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw e;
        }
    }
}
