// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Creates channels to the client ports of other nodes, and deadlines for the calls on them. Thread-safe. */
@FunctionalInterface
public interface NodeConnector {
    /** Creates a channel to host:port. The caller shuts it down. */
    ManagedChannel connect(String address);

    /** The clock of the channels. gRPC cannot compare deadlines of different clocks. */
    default Deadline.Ticker ticker() {
        return Deadline.getSystemTicker();
    }

    /** Returns the deadline for a call that starts now. */
    default Deadline deadlineAfter(Duration timeout) {
        return Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS, ticker());
    }
}
