// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.testing.simulation.kernel.Host;
import java.time.Duration;
import java.util.function.Consumer;

/** The way from one process to another member. It keeps the order of messages, and loses those that a cut or an ended process hits. */
final class Link {
    private final SimulatedLog log;
    private final Host from;
    private final String to;

    private long lastArrival;

    Link(SimulatedLog log, Host from, String to) {
        this.log = log;
        this.from = from;
        this.to = to;
    }

    String to() {
        return to;
    }

    /** Runs the message in the process of the other member, after the delay of the network. */
    void send(Consumer<RaftNode> message) {
        RaftNode receiver = log.process(to).orElse(null);
        if (receiver != null && log.network().reaches(from.name(), to)) {
            long now = from.scheduler().nanoTime();
            lastArrival = Math.max(lastArrival, now + log.network().delay().toNanos());
            var _ = receiver.host().schedule(Duration.ofNanos(lastArrival - now), () -> message.accept(receiver));
        }
    }
}
