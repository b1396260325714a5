// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Checks the rights of open streams again after each change of the access rules, and periodically because credentials
 * expire. Thread-safe.
 */
public final class AccessMonitor implements ReplicaListener {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Executor executor;
    private final List<Runnable> checks;
    private volatile AccessControl current = AccessControl.empty();

    private AccessMonitor(Executor executor, List<Runnable> checks) {
        this.executor = executor;
        this.checks = checks;
    }

    /** Creates a monitor that runs the checks in the executor. The event loop triggers the periodic ones. */
    public static AccessMonitor start(EventLoop loop, Executor executor, List<Runnable> checks) {
        AccessMonitor monitor = new AccessMonitor(executor, List.copyOf(checks));
        loop.every(INTERVAL, monitor::checkUnlessOpen);
        return monitor;
    }

    @Override
    public void onApplied(RegistryState state) {
        if (state.access() != current) {
            current = state.access();
            checkUnlessOpen();
        }
    }

    private void checkUnlessOpen() {
        if (!current.isOpen()) {
            checks.forEach(executor::execute);
        }
    }
}
