// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.registration;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.config.system.SystemNames;
import dev.muster.host.DaemonThreads;
import dev.muster.keeper.manifest.Manifest.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the registrations of all units with their desired state, in the session of the keeper's client. Callers set
 * the desired state and never block. A dedicated thread applies the newest desired state of each unit, immediately or
 * when the registry is reachable again. Callers use one thread.
 *
 * <p>If another host has registered an instance, this keeper does not take it over. It reports the unit as not registered
 * and waits until the id is free. Otherwise two hosts with the same manifest would take the instance from each other
 * forever.
 *
 * <p>Closing does not deregister anything. The instances stay registered until the lease of the session expires, so that
 * the next keeper process can claim them.
 */
public final class UnitRegistrations implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnitRegistrations.class);
    /** The retry interval after a failed owner lookup. Short, because the lookup itself waits for the registry. */
    private static final Duration LOOKUP_RETRY = Duration.ofMillis(200);
    /** The retry interval while another host owns the id. Half of it is jitter, because many hosts may wait for one id. */
    private static final Duration OWNED_RETRY = Duration.ofSeconds(2);
    /** The retry interval after a rejection. An upgraded registry may accept the registration later. */
    private static final Duration REJECTED_RETRY = Duration.ofMinutes(1);

    private final MusterClient client;
    private final InstanceOwners owners;
    private final ListingChecks checks;
    private final InstanceKey keeper;
    private final Supplier<String> address;
    private final Listener listener;
    private final ScheduledExecutorService thread;
    /** The desired states that the thread has not applied yet, by unit. Empty means deregistered. */
    private final Map<String, Optional<DesiredRegistration>> pending = new LinkedHashMap<>();
    /** The newest desired states, by unit. */
    private final Map<String, DesiredRegistration> latest = new ConcurrentHashMap<>();

    /** Registrations that stay until the registry has accepted the new key of their unit. Confined to the thread. */
    private final Map<String, Entry> renamed = new HashMap<>();

    /** The present registrations by unit. Only the thread changes them. */
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    /** Receives the results of registrations. */
    public interface Listener {
        /**
         * The registry accepted the registration for this start number of the unit. The keeper has to store the claim
         * on disk, because the next keeper process needs it to continue the registration.
         */
        void registered(String unit, long start, String claim);

        /** The unit is not registered, and the reason does not resolve itself. */
        void notRegistered(String unit, long start, String reason);
    }

    /**
     * The desired registration of a unit. Immutable.
     *
     * @param start the sequence number of the unit's start. Each start registers as a new incarnation, unless it has a
     *     claim
     * @param instance the instance to register
     * @param claim the token with which this start continues an existing registration; empty if there is none
     * @param remedy tells the operator what to do if another host has registered the same instance
     */
    public record DesiredRegistration(long start, ServiceInstance instance, String claim, String remedy) {
        private DesiredRegistration with(ServiceInstance newInstance, String newClaim) {
            return new DesiredRegistration(start, newInstance, newClaim, remedy);
        }
    }

    /**
     * The state of one unit.
     *
     * @param registration null while the unit waits for a retry
     * @param problem the last reported reason for waiting; empty if there is none
     */
    private record Entry(
            DesiredRegistration desired, @Nullable Registration registration, String problem) {}

    /**
     * Uses a client that the caller owns and closes.
     *
     * @param keeper the key of this keeper's own instance
     * @param address replaces {@link Address#OWN_ADDRESS}; it may block
     */
    public UnitRegistrations(MusterClient client, InstanceKey keeper, Supplier<String> address, Listener listener) {
        this.keeper = keeper;
        this.address = address;
        this.client = client;
        this.owners = new InstanceOwners(client, keeper);
        this.checks = new ListingChecks(client);
        this.listener = listener;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-registrations"));
    }

    /** Sets the desired registration of a unit; empty means deregistered. Returns immediately. */
    public void setDesired(String unit, Optional<DesiredRegistration> desired) {
        desired.ifPresentOrElse(present -> latest.put(unit, present), () -> latest.remove(unit));
        checks.forget(unit);
        synchronized (pending) {
            pending.put(unit, desired);
        }
        thread.execute(this::reconcile);
    }

    /**
     * Whether this list is stale for one of this keeper's instances: the instance should be UP and has no registration
     * problem, but is missing or listed with other ports.
     */
    public boolean isMissingFrom(ServiceSnapshot list) {
        return latest.entrySet().stream().anyMatch(unit -> {
            InstanceKey key = unit.getValue().instance.key();
            return unit.getValue().instance.status() == InstanceStatus.UP
                    && key.namespace().equals(list.namespace())
                    && key.service().equals(list.service())
                    && list.all().stream()
                            .noneMatch(listed -> listed.id().equals(key.id())
                                    && ListingChecks.ports(listed)
                                            .equals(ListingChecks.ports(unit.getValue().instance)))
                    && problem(unit.getKey()).isEmpty();
        });
    }

    /** The reason why a unit is not registered as desired; empty if the registry is merely unreachable. */
    public Optional<String> problem(String unit) {
        Entry entry = upToDateEntry(unit);
        if (entry == null) {
            return Optional.empty();
        }
        Registration registration = entry.registration;
        return registration == null
                ? Optional.of(entry.problem).filter(text -> !text.isEmpty())
                : registration
                        .problem()
                        .filter(problem -> registration.state() != Registration.State.REGISTERED
                                && problem.reason() != MusterException.Reason.UNAVAILABLE)
                        .map(UnitRegistrations::describe);
    }

    /** The confirmation that the registry lists the unit as desired; empty until it does. Meant to be polled. */
    public Optional<Confirmation> confirmation(String unit) {
        Entry entry = upToDateEntry(unit);
        Registration registration = activeRegistration(unit);
        return entry == null || registration == null
                ? Optional.empty()
                : checks.confirmation(unit, registration, entry.desired.instance);
    }

    /** Whether the registry lists the unit, in whatever state. Thread-safe. */
    public boolean isRegistered(String unit) {
        return latest.containsKey(unit) && activeRegistration(unit) != null;
    }

    /** Completes when all earlier desired states were sent, and deregistrations are answered or have timed out. */
    public CompletableFuture<Void> flush() {
        return CompletableFuture.runAsync(this::reconcile, thread);
    }

    private @Nullable Entry upToDateEntry(String unit) {
        Entry entry = entries.get(unit);
        DesiredRegistration desired = latest.get(unit);
        return entry != null
                        && desired != null
                        && entry.desired.start == desired.start
                        && entry.desired.instance.equals(desired.instance)
                ? entry
                : null;
    }

    private @Nullable Registration activeRegistration(String unit) {
        Entry entry = entries.get(unit);
        Registration registration = entry == null ? null : entry.registration;
        return registration != null && registration.state() == Registration.State.REGISTERED ? registration : null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    // ---- on the registration thread --------------------------------------------------------------------------------

    private void reconcile() {
        Map<String, Optional<DesiredRegistration>> changes;
        synchronized (pending) {
            changes = new LinkedHashMap<>(pending);
            pending.clear();
        }
        changes.forEach((unit, desired) -> runLogged(unit, () -> reconcile(unit, desired)));
    }

    private void reconcile(String unit, Optional<DesiredRegistration> desired) {
        Entry entry = entries.get(unit);
        if (desired.isEmpty()) {
            deregister(entries.remove(unit));
            deregister(renamed.remove(unit));
        } else if (entry == null) {
            register(unit, desired.get(), false);
        } else if (!entry.desired.instance.key().equals(desired.get().instance.key())) {
            rename(unit, entry, desired.get());
        } else {
            update(unit, entry, desired.get());
        }
        Entry former = renamed.get(unit);
        if (former != null
                && desired.filter(next -> next.instance.status() != InstanceStatus.UP)
                        .isPresent()) {
            // Remove the registration under the old key. It would stay UP, because only the new key gets status
            // updates.
            deregister(renamed.remove(unit));
        }
    }

    private void update(String unit, Entry entry, DesiredRegistration next) {
        Registration registration = entry.registration;
        boolean isSameStart = next.start == entry.desired.start;
        if (registration == null && isSameStart) {
            entries.put(unit, new Entry(entry.desired.with(next.instance, entry.desired.claim), null, entry.problem));
        } else if (registration == null || (!isSameStart && next.claim.isEmpty())) {
            deregister(entries.remove(unit));
            register(unit, next.with(next.instance, ""), false);
        } else if (isSameStart
                && entry.desired.instance.status(next.instance.status()).equals(next.instance)) {
            setStatus(unit, registration, next.instance.status());
        } else {
            registration.replace(located(next.instance));
            entries.put(unit, new Entry(next, registration, entry.problem));
        }
    }

    /**
     * Changes the key of a unit. The old registration stays until the new one is accepted, because the unit may roll
     * back to it.
     */
    private void rename(String unit, Entry entry, DesiredRegistration next) {
        Entry former = renamed.putIfAbsent(unit, entry);
        entries.remove(unit);
        if (former != null) {
            deregister(entry);
        }
        if (former != null
                && former.registration != null
                && !former.registration.state().isFinal()
                && former.desired.instance.key().equals(next.instance.key())) {
            renamed.remove(unit);
            entries.put(unit, former);
            update(unit, former, next);
        } else {
            register(unit, next.with(next.instance, ""), false);
        }
    }

    /**
     * Replaces the own-address placeholder in the endpoints or, for the keeper's own instance, in the metadata that
     * lists its units' addresses for host maintenance.
     */
    private ServiceInstance located(ServiceInstance instance) {
        String addresses = instance.metadata().getOrDefault(SystemNames.KEEPER_ADDRESSES, "");
        if (instance.key().equals(keeper) && addresses.contains(Address.OWN_ADDRESS)) {
            return instance.metadata(
                    SystemNames.KEEPER_ADDRESSES, addresses.replace(Address.OWN_ADDRESS, address.get()));
        }
        return instance.endpoints(instance.endpoints().stream()
                .map(each -> each.host().equals(Address.OWN_ADDRESS)
                        ? new Endpoint(each.name(), each.protocol(), address.get(), each.port())
                        : each)
                .toList());
    }

    private static void deregister(@Nullable Entry entry) {
        if (entry != null && entry.registration != null) {
            entry.registration.close();
        }
    }

    /**
     * Registers a unit unless its id has another owner.
     *
     * @param fenced whether another process has replaced this unit's registration
     */
    @SuppressWarnings(
            "ReferenceEquality") // Justification: only the current registration counts, and no equal successor.
    private void register(String unit, DesiredRegistration desired, boolean fenced) {
        InstanceKey key = desired.instance.key();
        Optional<String> owner = Optional.empty();
        try {
            if (fenced) {
                owner = owners.describeOwner(key);
            } else if (desired.claim.isEmpty()) {
                owner = owners.otherHost(key).map(host -> "host " + host);
            }
        } catch (MusterException e) {
            LOG.debug("cannot look up the owner of {} yet", key, e);
            retryLater(unit, desired, "", LOOKUP_RETRY, fenced);
            return;
        }
        if (owner.isPresent()) {
            String problem = "not listed: " + owner.get() + " has registered " + key + " (" + desired.remedy + ")";
            retryLater(unit, desired, problem, OWNED_RETRY, true);
            return;
        }
        Registration registration = client.announce(located(desired.instance), desired.claim);
        Entry previous = entries.get(unit);
        entries.put(unit, new Entry(desired, registration, previous == null ? "" : previous.problem));
        registration.onState(state -> {
            Entry entry = entries.get(unit);
            if (state == Registration.State.REGISTERED && entry != null && entry.registration == registration) {
                listener.registered(unit, entry.desired.start, registration.claim());
            }
            if (state != Registration.State.REGISTERING && !thread.isShutdown()) {
                thread.execute(() -> runLogged(unit, () -> handleOutcome(unit, registration)));
            }
        });
    }

    /** Handles the registry's answer to a registration. */
    @SuppressWarnings(
            "ReferenceEquality") // Justification: only the current registration counts, and no equal successor.
    private void handleOutcome(String unit, Registration registration) {
        Entry entry = entries.get(unit);
        if (entry == null || entry.registration != registration) {
            return;
        }
        DesiredRegistration withoutClaim = entry.desired.with(entry.desired.instance, "");
        switch (registration.state()) {
            case REGISTERED -> {
                entries.put(unit, new Entry(entry.desired, registration, ""));
                deregister(renamed.remove(unit));
            }
            case FENCED -> register(unit, withoutClaim, true);
            case REFUSED -> {
                String problem =
                        registration.problem().map(UnitRegistrations::describe).orElse("");
                retryLater(unit, withoutClaim, problem, REJECTED_RETRY, false);
            }
            case REGISTERING, CLOSED -> {}
        }
    }

    /** Schedules another attempt, which is skipped if the desired state has changed by then. */
    private void retryLater(
            String unit, DesiredRegistration desired, String problem, Duration interval, boolean fenced) {
        Entry previous = entries.get(unit);
        entries.put(unit, new Entry(desired, null, problem));
        if (!problem.isEmpty() && (previous == null || !problem.equals(previous.problem))) {
            listener.notRegistered(unit, desired.start, problem);
        }
        long millis = interval.toMillis();
        var _ = thread.schedule(
                () -> runLogged(unit, () -> {
                    Entry entry = entries.get(unit);
                    if (entry != null && entry.registration == null && entry.desired.start == desired.start) {
                        register(unit, entry.desired, fenced);
                    }
                }),
                millis / 2 + ThreadLocalRandom.current().nextLong(millis / 2 + 1),
                TimeUnit.MILLISECONDS);
    }

    private void runLogged(String unit, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.error("cannot update the registration of unit {}", unit, e);
            }
        }
    }

    private static String describe(MusterException problem) {
        return "not listed: " + problem.detail();
    }

    /**
     * Sends a status update unless it is redundant. Also compares with the last desired status, because the
     * registration reflects an update only after a delay.
     */
    private void setStatus(String unit, Registration registration, InstanceStatus status) {
        Entry entry = Objects.requireNonNull(entries.get(unit));
        ServiceInstance last = entry.desired.instance;
        entries.put(
                unit,
                new Entry(entry.desired.with(last.status(status), entry.desired.claim), registration, entry.problem));
        if ((last.status() != status || registration.instance().status() != status)
                && !registration.state().isFinal()) {
            var _ = registration
                    .updateAsync(InstanceUpdate.none().status(status))
                    .exceptionally(failure -> {
                        LOG.warn("cannot set the status of unit {} to {} yet: {}", unit, status, failure.getMessage());
                        return null;
                    });
        }
    }
}
