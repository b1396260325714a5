// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One direction of a connection. What is sent arrives in order, as a task of the receiver; during a cut it waits. */
final class Pipe {
    /** TCP sends a lost packet again after at least this time. */
    private static final Duration RETRANSMISSION = Duration.ofMillis(200);

    /** All that was sent at one instant. */
    private record Packet(long sentNanos, long dueNanos, List<Runnable> messages) {}

    private final SimulatedNetwork network;
    private final Scheduler scheduler;
    private final Host from;
    private final Host to;
    private final BooleanSupplier dropsPackets;
    private final Deque<Packet> packets = new ArrayDeque<>();

    Pipe(SimulatedNetwork network, Host from, Host to, BooleanSupplier dropsPackets) {
        this.dropsPackets = dropsPackets;
        this.network = network;
        this.scheduler = network.scheduler();
        this.from = from;
        this.to = to;
    }

    /** Sends a message, which is what the receiver does with it. */
    void send(Runnable message) {
        long now = scheduler.nanoTime();
        Packet last = packets.peekLast();
        if (last != null && last.sentNanos == now) {
            last.messages.add(message);
            return;
        }
        Duration delay = network.delay();
        packets.add(new Packet(now, now + delay.toNanos(), new ArrayList<>(List.of(message))));
        if (last == null) {
            scheduler.schedule(delay, this::deliver);
        }
    }

    /** Loses what is under way. */
    void clear() {
        packets.forEach(packet -> packet.messages.clear());
    }

    private void deliver() {
        if (dropsPackets.getAsBoolean() || !network.reaches(from.name(), to.name())) {
            network.onNextRepair(
                    () -> scheduler.schedule(scheduler.between(Duration.ZERO, RETRANSMISSION), this::deliver));
            return;
        }
        Packet arrived = packets.remove();
        to.execute(() -> arrived.messages.forEach(Runnable::run));
        Packet next = packets.peek();
        if (next != null) {
            scheduler.schedule(Duration.ofNanos(next.dueNanos - scheduler.nanoTime()), this::deliver);
        }
    }
}
