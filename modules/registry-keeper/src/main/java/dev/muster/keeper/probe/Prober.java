// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import dev.muster.host.ListenerTable;
import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.manifest.Template;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Runs health checks. A check that does not finish before its timeout has failed. Its thread is then interrupted, which closes its
 * connection or kills its command. Thread-safe.
 */
public final class Prober implements AutoCloseable {
    private static final File DEV_NULL = new File("/dev/null");
    private static final Set<String> INHERITED_VARIABLES = Set.of("PATH", "HOME", "LANG", "LC_CTYPE", "LC_ALL");
    private static final int MAX_RUNNING = 256;

    private final ProbeThreads threads;

    /** Creates a prober that runs up to {@value #MAX_RUNNING} checks at once. */
    public Prober() {
        this(MAX_RUNNING);
    }

    Prober(int maxRunning) {
        this.threads = new ProbeThreads(maxRunning);
    }

    /**
     * Runs one check. The timeout begins when the check gets a thread, so that silent targets cannot make the check of a healthy one
     * fail. The future never fails; cancelling it ends the check.
     */
    public CompletableFuture<Boolean> probe(Target target, Map<String, Integer> ports, Duration timeout) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        FutureTask<Boolean> check = new FutureTask<>(() -> passes(target, ports));
        var unused = result.whenComplete((passed, cancelled) -> check.cancel(true));
        threads.execute(() -> {
            var unusedSame = result.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
            result.complete(run(check));
        });
        return result;
    }

    @Override
    public void close() {
        threads.close();
    }

    private static boolean run(FutureTask<Boolean> check) {
        check.run();
        try {
            return check.get();
        } catch (ExecutionException | CancellationException failed) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean passes(Target target, Map<String, Integer> ports) throws IOException, InterruptedException {
        if (target instanceof Target.Tcp tcp) {
            int port = Integer.parseInt(Template.fill(tcp.port(), ports));
            Sockets.connect(host(tcp.host(), port), port).close();
            return true;
        }
        if (target instanceof Target.Http http) {
            return HttpHealth.succeeds(Template.fill(http.url(), ports));
        }
        if (target instanceof Target.Grpc grpc) {
            int port = Integer.parseInt(Template.fill(grpc.port(), ports));
            return GrpcHealth.isServing(host(grpc.host(), port), port, grpc.service());
        }
        return commandSucceeds(((Target.Exec) target)
                .argv().stream().map(argument -> Template.fill(argument, ports)).toList());
    }

    private static String host(String host, int port) throws IOException {
        return host.equals(Target.ANY_ADDRESS)
                ? ListenerTable.read(port).addresses().stream()
                        .findFirst()
                        .orElseThrow(() -> new IOException("no process listens on port " + port))
                        .getHostAddress()
                : host;
    }

    private static boolean commandSucceeds(List<String> argv) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(argv)
                .redirectErrorStream(true)
                .redirectInput(DEV_NULL)
                .redirectOutput(DEV_NULL);
        builder.environment().keySet().retainAll(INHERITED_VARIABLES);
        Process process = builder.start();
        try {
            return process.waitFor() == 0;
        } catch (InterruptedException e) {
            // A script often waits for a child. Children can be found only while their parent lives.
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw e;
        }
    }
}
