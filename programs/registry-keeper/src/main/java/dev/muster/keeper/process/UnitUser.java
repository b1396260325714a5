// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells which processes may belong to a unit, because a pid file or a marker variable can be forged. A unit that runs
 * as root may start processes of any user, and the kernel confines a keeper that is not root: in both cases, all
 * processes pass. The user is looked up lazily. Not thread-safe.
 */
public final class UnitUser {
    /** Minimum interval between failed user lookups, because a lookup can block its thread for seconds. */
    private static final Duration LOOKUP_RETRY = Duration.ofSeconds(10);

    private final Optional<String> name;
    private Optional<Integer> id = Optional.empty();
    private long nextLookupNanos = System.nanoTime();

    private UnitUser(Optional<String> name) {
        this.name = name;
    }

    /** Creates an instance for the value of a manifest's {@code user} key. */
    public static UnitUser of(Optional<String> name) {
        return new UnitUser(name);
    }

    /**
     * Whether the unit's user could send signals to the process without the keeper's privileges; false while the user
     * lookup has not succeeded.
     */
    public boolean owns(ProcessId process) {
        return lookUp().filter(user -> canSignal(user, process)).isPresent();
    }

    /**
     * Whether a process that has the unit's marker variable in its environment may belong to the unit. A root process
     * is accepted, because it can be a wrapper or run under sudo. While the user lookup has not succeeded, every
     * process is accepted, so that the unit is not started twice.
     */
    public boolean mayHaveStarted(ProcessId process) {
        return !UserIds.hasFewerRights(process.pid())
                || lookUp().map(user -> canSignal(user, process)).orElse(true);
    }

    private static boolean canSignal(int user, ProcessId process) {
        return user == UserIds.ROOT
                || UserIds.of(process.pid())
                        .filter(ids -> ids.acceptsSignalsOf(user))
                        .isPresent();
    }

    private Optional<Integer> lookUp() {
        if (name.isEmpty() || !UserIds.keeperIsRoot()) {
            return Optional.of(UserIds.ROOT);
        }
        if (id.isEmpty() && System.nanoTime() - nextLookupNanos >= 0) {
            try {
                id = Optional.of(Account.named(name.get()).id());
            } catch (IOException unknown) {
                nextLookupNanos = System.nanoTime() + LOOKUP_RETRY.toNanos();
            }
        }
        return id;
    }
}
