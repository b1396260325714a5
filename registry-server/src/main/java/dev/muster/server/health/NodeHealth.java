// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.memory.Memory;
import dev.muster.server.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** The health of this node. The health checks update it, and the client port publishes it. Thread-safe. */
public final class NodeHealth {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasServed = new AtomicBoolean();
    private volatile boolean member = true;
    private volatile String waiting = "";
    private volatile String degraded = "";
    private volatile String stalled = "";
    private volatile int diskMillis;
    private volatile HealthWarnings findings = HealthWarnings.NONE;
    private volatile Memory memory = Memory.UNKNOWN;

    /** Adds a listener that runs after each change of the membership or {@link #degradedBecause}. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Sets whether this node is a member of its cluster. A node that is not a member does not serve clients. */
    public void setMember(boolean isMember) {
        member = isMember;
        listeners.forEach(Runnable::run);
    }

    /**
     * Why the node cannot start its replica until an operator acts, and what the operator has to do; empty if the node is
     * starting normally or has started its replica.
     */
    public Optional<String> waitingBecause() {
        return Optional.of(waiting).filter(reason -> !reason.isEmpty());
    }

    public void setWaiting(String reason) {
        waiting = reason;
    }

    /** Why the node is not ready; empty if it is a member that serves. */
    public Optional<String> notReady(Replica replica) {
        if (!member) {
            return Optional.of("it is not a member yet");
        }
        return replica.belowFloor()
                .or(replica::notReady)
                .or(() ->
                        replica.state().clusterId().isEmpty() ? Optional.of("it has no state yet") : Optional.empty());
    }

    /** Why clients should use another node although this one serves; empty if they need not. */
    public String degradedBecause() {
        String commits = stalled;
        String self = degraded;
        return commits.isEmpty() || self.isEmpty() ? commits + self : commits + "; " + self;
    }

    /** Sets why this node cannot commit as the leader, which degrades it, too. */
    void setStalled(Optional<String> reason) {
        if (!stalled.equals(reason.orElse(""))) {
            stalled = reason.orElse("");
            listeners.forEach(Runnable::run);
        }
    }

    public void setDegraded(Optional<String> reason) {
        degraded = reason.orElse("");
        listeners.forEach(Runnable::run);
    }

    /** Records that the client port has served a client. */
    public void onClientServed() {
        // Read before writing: every call passes through here, and a read is cheaper than a write.
        if (!hasServed.get()) {
            hasServed.set(true);
        }
    }

    /** Whether the client port has served a client since the last call of this method. */
    boolean takeClientServed() {
        return hasServed.getAndSet(false);
    }

    /** The duration of a small durable write in milliseconds; 0 if unknown. */
    public int diskMillis() {
        return diskMillis;
    }

    public void setDiskMillis(int millis) {
        diskMillis = millis;
    }

    public Memory memory() {
        return memory;
    }

    public void setMemory(Memory newest) {
        memory = newest;
    }

    public HealthWarnings findings() {
        return findings;
    }

    public void setFindings(HealthWarnings newest) {
        findings = newest;
    }
}
