// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import dev.muster.host.ProcFiles.HostProcess;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A job that consists of processes of this host. They stay in the process group and the session of the caller, so that they have its
 * terminal. Only {@link #signal} and {@link #wake} are thread-safe.
 */
public final class HostJob implements Job, AutoCloseable {
    private final ProcessTable table = ProcessTable.ofThisHost();
    private final Mark mark = Mark.random(new SecureRandom());
    private final Semaphore changes = new Semaphore(0);
    private final Starter starter;
    private final JobProcesses members;
    private final SignalRelay relay;

    private JobWatchdog guard;
    private List<HostProcess> running = List.of();
    private OptionalLong first = OptionalLong.empty();
    private boolean killing;

    /** Prepares a job that is killed after {@code limit}, unless {@link #killAfter} moves that time. */
    public HostJob(Starter starter, Duration limit) {
        HostProcess self = table.find(ProcessHandle.current().pid()).orElseThrow();
        this.starter = starter;
        this.guard = new JobWatchdog(mark, limit);
        this.members = new JobProcesses(table, mark, self.started());
        this.relay = new SignalRelay(self.group());
    }

    /** Starts the command with this fencing token. */
    public void start(long token) {
        starter.start(
                guard.prefix(mark, Long.toString(token)),
                JobWatchdog.command(mark, Duration.ZERO),
                this::signal,
                this::wake);
    }

    /** Passes on a signal that this process has received. */
    public void signal(String name) {
        relay.receive(name);
        wake();
    }

    /** Wakes up the current or the next {@link #await}. */
    public void wake() {
        changes.release();
    }

    @Override
    public boolean poll() {
        if (first.isEmpty()) {
            first = starter.first();
            first.ifPresent(members::add);
        }
        first.ifPresent(id -> relay.passOn(members, id));
        running = members.find();
        return !running.isEmpty() || (first.isEmpty() && !killing);
    }

    @Override
    public List<String> leftBehind() {
        return running.stream().anyMatch(process -> first.equals(OptionalLong.of(process.id())))
                ? List.of()
                : running.stream()
                        .map(process -> process.id() + " (" + process.name() + ")")
                        .toList();
    }

    @Override
    public Wrapper wrapper() {
        return table.find(starter.wrapper())
                .map(process -> process.paused() || first.isEmpty() ? Wrapper.PAUSED : Wrapper.RUNS)
                .orElse(Wrapper.ENDED);
    }

    @Override
    public void killAfter(Duration limit) {
        boolean runs =
                table.find(guard.id()).filter(process -> !process.paused()).isPresent();
        if (!(runs && guard.killAfter(limit, running))) {
            replaceGuard(limit);
        }
    }

    /**
     * Replaces the watchdog process with a new one, unless the old one has already killed the job. An old watchdog that has reached its
     * deadline is given time to finish first, so that it leaves no process suspended by SIGSTOP.
     */
    private void replaceGuard(Duration limit) {
        JobWatchdog old = guard;
        if (table.find(old.id()).filter(HostProcess::paused).isPresent()) {
            old.dismiss();
        }
        old.killNow();
        if (!old.hasKilled()) {
            old.dismiss();
            guard = new JobWatchdog(mark, limit);
            guard.killAfter(limit, running);
        }
    }

    @Override
    public boolean wasKilled() {
        return guard.hasKilled();
    }

    @Override
    public void terminate() {
        forEachMember(ProcessHandle::destroy);
    }

    @Override
    public void kill() {
        if (!killing) {
            killing = true;
            guard.killNow();
        }
        forEachMember(ProcessHandle::destroyForcibly);
    }

    private void forEachMember(Consumer<ProcessHandle> action) {
        members.find().forEach(member -> ProcessHandle.of(member.id()).ifPresent(action));
    }

    @Override
    public void await(Duration time) {
        try {
            if (changes.tryAcquire(relay.idleTime(time).toNanos(), TimeUnit.NANOSECONDS)) {
                changes.drainPermits();
            }
        } catch (InterruptedException e) {
            // Treat an interrupt as SIGTERM and keep supervising, because the lock has to outlast the job.
            signal("TERM");
        }
    }

    /** Stops the helper processes. Kills the job if an error has ended its supervision. */
    @Override
    public void close() {
        relay.close();
        if (running.isEmpty() && (first.isPresent() || killing)) {
            guard.dismiss();
            starter.finished();
        } else {
            kill();
        }
    }
}
