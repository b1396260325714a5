// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.PortListener;
import dev.muster.hosts.wire.BoundedLineReader;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What a host holds from one request until a later one, or until the connection ends: open ports, and the lock of a service. Thread-safe. */
public final class HeldResources implements AutoCloseable {
    private static final String LOCKED = "locked";
    private static final long NODE_START_SECONDS = 60;
    /**
     * How long to wait for the release of the lock. If the registry does not answer in this time, the lock expires by
     * itself.
     */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final List<ServerSocket> ports = new ArrayList<>();
    private Optional<Process> lockHolder = Optional.empty();

    /** The last line that the holder has printed since it got the lock. It says why the lock is lost. */
    private volatile String lastMessage = "the process that held the lock has ended";

    /** Opens the ports of a node that does not run yet, so that other hosts can test their connections. */
    public void listen(LocalHost host, List<String> endpoints) throws IOException {
        try {
            open(endpoints);
        } catch (IOException inUse) {
            stopListening();
            // An interrupted command may have started the node since the survey. Its ports then serve for the test.
            boolean isOfNode = PeerLine.endpointsOf(NodeSettings.of(host).peers())
                            .contains(endpoints.get(0))
                    && host.nodeProcess().find().isPresent()
                    && host.await(NODE_START_SECONDS, () -> host.nodeProcess().state() == NodeProcess.State.LISTENING);
            if (!isOfNode) {
                throw inUse;
            }
        }
    }

    private synchronized void open(List<String> endpoints) throws IOException {
        for (String endpoint : endpoints) {
            ports.add(PortListener.open(endpoint));
        }
    }

    public synchronized void stopListening() throws IOException {
        for (ServerSocket port : ports) {
            port.close();
        }
        ports.clear();
    }

    /** Takes a lock of the cluster, or fails with the exit code of {@code muster lock}. */
    public void lock(LocalHost host, String name) throws IOException {
        // "cat" echoes a line once the lock is held. It exits when its input closes, also if this program is killed.
        Process holder = host.muster()
                .command("lock", "--wait", "10s", name, "--", "cat")
                .with(Map.of(KeeperVariables.ENDPOINTS, host.variables().endpoints()))
                .builder()
                .redirectErrorStream(true)
                .start();
        synchronized (this) {
            lockHolder = Optional.of(holder);
        }
        holder.getOutputStream().write((LOCKED + "\n").getBytes(StandardCharsets.UTF_8));
        holder.getOutputStream().flush();
        for (Optional<String> line = BoundedLineReader.next(holder.getInputStream());
                line.isPresent();
                line = BoundedLineReader.next(holder.getInputStream())) {
            if (line.get().equals(LOCKED)) {
                var _ = Command.background(
                        () -> BoundedLineReader.read(holder.getInputStream(), message -> lastMessage = message));
                return;
            }
            host.reply().error(line.get());
        }
        throw new RequestFailure(Math.max(1, holder.onExit().join().exitValue()), "");
    }

    /** Fails unless the lock has been held since {@link #lock}. */
    public synchronized void requireLock() throws RequestFailure {
        if (lockHolder.filter(Process::isAlive).isEmpty()) {
            throw new RequestFailure(lastMessage);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        stopListening();
        if (lockHolder.isPresent()) {
            Process holder = lockHolder.get();
            lockHolder = Optional.empty();
            holder.getOutputStream().close();
            holder.onExit()
                    .completeOnTimeout(holder, RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
