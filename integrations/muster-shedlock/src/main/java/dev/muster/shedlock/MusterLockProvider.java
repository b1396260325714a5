// SPDX-License-Identifier: Apache-2.0
package dev.muster.shedlock;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps the locks of ShedLock in a Muster registry.
 *
 * <pre>{@code
 * @Bean
 * LockProvider lockProvider(MusterClient muster) {
 *     return new MusterLockProvider(muster, "billing");
 * }
 * }</pre>
 *
 * <p>The registry measures {@code lockAtMostFor} and {@code lockAtLeastFor}, also after the end of this process. The clocks of the
 * hosts do not matter. Locks can be extended. Thread-safe.
 *
 * <p>Supports ShedLock 6.10 to 7.10, with {@code LockExtender} and {@code KeepAliveLockProvider}. After the process has
 * exited, both times apply for at most an hour. If the host is killed, the lock is free after {@code lockAtMostFor}.
 * With {@code KeepAliveLockProvider}, a {@code lockAtMostFor} of 30 s is enough for tasks of any length.
 *
 * <p>If an operator revokes the lock, the task is not stopped, and cannot extend the lock. The lock is free when the
 * task ends, after {@code lockAtMostFor} at the latest. ShedLock does not pass fencing tokens to tasks; use
 * {@link MusterClient#lock} in a task that needs one.
 *
 * <p>If a key has characters that are invalid in a lock name, those characters are replaced, and a hash is appended.
 * Keys that differ only in upper and lower case can be the same lock.
 */
public final class MusterLockProvider implements ExtensibleLockProvider {
    private final MusterClient client;
    private final String application;

    /**
     * Creates a provider.
     *
     * @param client the connection to the registry; the caller closes it
     * @param application the first part of the names of all locks. Instances of the same application exclude each other. Locks
     *     ignore the namespace of the client, so systems that share a registry need prefixes, as in {@code test.billing}
     * @throws IllegalArgumentException if the name of a lock cannot begin with {@code application}
     */
    public MusterLockProvider(MusterClient client, String application) {
        this.client = Objects.requireNonNull(client, "client");
        this.application = Objects.requireNonNull(application, "application");
        var unused = LockRequest.of(application, "task");
    }

    /**
     * Acquires a lock if no process holds it.
     *
     * @throws LockException if the registry refuses the request, or does not answer
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        MusterLock lock;
        try {
            lock = client.lock(LockRequest.of(application, configuration.getName()));
        } catch (MusterException e) {
            if (e.reason() == Reason.CONFLICT) {
                return Optional.empty();
            }
            throw new LockException("cannot acquire the lock " + configuration.getName(), e);
        }
        TimedLock acquired = new TimedLock(configuration, lock);
        try {
            acquired.start();
        } catch (LockException e) {
            lock.close();
            throw e;
        }
        return Optional.of(acquired);
    }
}
