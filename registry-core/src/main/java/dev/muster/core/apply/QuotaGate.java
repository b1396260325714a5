// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.session.Session;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Registration;
import dev.muster.v1.Change;
import dev.muster.v1.UpdateRequest;
import java.util.Map;

/**
 * Rejects an operation that makes the state grow beyond its {@link Quota}. An operation that frees memory, or needs none, always passes.
 *
 * <p>Writes that a full registry needs to stay correct may use the reserve. The second half of the reserve is kept for
 * sessions and for the programs of the registry itself, so that leaked locks or leases cannot lock an operator out.
 * Stateless.
 *
 * <p>Each session can always store the result of one write, even when the reserve is exhausted.
 */
final class QuotaGate {
    /**
     * How much larger a new registration of an existing instance may be and still count as a restart. A restarted
     * process may have a longer address or version.
     */
    private static final int MAX_RESTART_GROWTH_BYTES = 128;

    /** The limit up to which an operation may fill the state, in ascending order. */
    enum Allowance {
        QUOTA,
        EIGHTH_RESERVE,
        QUARTER_RESERVE,
        HALF_RESERVE,
        RESERVE,
        /** No limit, for operations that add only a few bytes and that no client can repeat indefinitely. */
        UNLIMITED;

        long limit(Quota quota) {
            return switch (this) {
                case QUOTA -> quota.bytes();
                case EIGHTH_RESERVE -> quota.reserveFrom() + quota.reserveBytes() / 8;
                case QUARTER_RESERVE -> quota.reserveFrom() + quota.reserveBytes() / 4;
                case HALF_RESERVE -> quota.reserveFrom() + quota.reserveBytes() / 2;
                case RESERVE -> quota.reserveEnd();
                case UNLIMITED -> Long.MAX_VALUE;
            };
        }
    }

    private QuotaGate() {}

    /** Checks a draft after its operation. {@code usedBefore} is the number of bytes that it used before the operation. */
    static void check(Draft draft, Quota quota, long usedBefore) {
        NamespaceGate.checkOwnQuotas(draft);
        long used = draft.usedBytes();
        if (!quota.isNone() && used > quota.bytes() && used > usedBefore) {
            Allowance allowance = allowance(draft.base(), draft.command());
            if (allowance == Allowance.QUOTA) {
                allowance = NamespaceGate.allowanceForGrowth(draft, quota);
            } else if (PrincipalLeakDetector.grows(draft, quota)) {
                allowance = Allowance.EIGHTH_RESERVE;
            }
            if (used > allowance.limit(quota)) {
                throw Rejection.quota(quota, usedBefore, allowance != Allowance.QUOTA, advice(draft, allowance));
            }
        }
    }

    /**
     * Returns the advice for the message of a refusal. It depends on the allowance, which shows whether the cause is the growth of the
     * caller's namespace, a leak of the caller, or growth elsewhere.
     */
    private static String advice(Draft draft, Allowance allowance) {
        String remove = "remove what is not needed ('muster quota get' names the largest services)";
        if (!draft.base().pastRules().hasNamespaceShares()) {
            return remove;
        }
        return switch (allowance) {
            case QUOTA -> NamespaceGate.describeGrowth(draft) + "; " + remove;
            case EIGHTH_RESERVE -> PrincipalLeakDetector.advice(draft);
            default -> "remove what has grown ('muster quota get --by namespace' shows it)";
        };
    }

    /**
     * Defers a write if the results that sessions have not acknowledged fill the reserve. Each write of a session stores a result, also one
     * that is rejected. A session without stored results may always write.
     */
    static void checkRoomForResult(Draft draft, Session session) {
        Quota quota = draft.base().quota();
        if (!quota.isNone()
                && session.outcomeCount() > 0
                && draft.sessions.outcomeBytes() > quota.reserveBytes() / 2
                && draft.usedBytes() > quota.reserveEnd()) {
            throw Rejection.noRoomForResult();
        }
    }

    static Allowance allowance(RegistryState state, Command command) {
        return switch (command.getOpCase()) {
            case REGISTER -> allowance(state, command.getRegister());
            case UPDATE -> allowance(state, command.getUpdate());
            case BATCH -> {
                Allowance lowest = Allowance.UNLIMITED;
                for (Change change : command.getBatch().getChangesList()) {
                    Allowance next = allowance(state, change);
                    lowest = next.compareTo(lowest) < 0 ? next : lowest;
                }
                yield lowest;
            }
            case CREATE_KEYSPACE -> Allowance.QUOTA;
            case GRANT_LEASE, ACQUIRE_LOCK, NEXT_KEY_SET, APPEND_EVENT -> Allowance.HALF_RESERVE;
            case OPEN_SESSION, CHANGE_ACCESS, START_MAINTENANCE -> Allowance.RESERVE;
            case DEREGISTER,
                    REVOKE_LEASE,
                    CLOSE_SESSION,
                    RETURN_KEYS,
                    RESUME_KEYSPACE,
                    CHANGE_KEYSPACE,
                    KEEP_LOCK,
                    RELEASE_LOCK,
                    REVOKE_LOCK,
                    ACKNOWLEDGE_LOSSES,
                    END_MAINTENANCE,
                    ADVANCE_MAINTENANCE,
                    TERM_STARTED,
                    EXPIRE_LEASES,
                    RESUME_LEASES,
                    RAISE_FEATURE_LEVEL,
                    NODE_REPORT,
                    BARRIER,
                    SWEEP_LEASES,
                    COUNT_DOWN_LOCK,
                    MARK_DOWN,
                    SUSPECT_SESSION,
                    CLEAR_SUSPICION,
                    SET_QUOTA,
                    SET_NAMESPACE_QUOTA,
                    OP_NOT_SET -> Allowance.UNLIMITED;
        };
    }

    private static Allowance allowance(RegistryState state, Change change) {
        return switch (change.getChangeCase()) {
            case REGISTER -> allowance(state, RegistrationEncoder.of(change.getRegister()));
            case UPDATE -> allowance(state, change.getUpdate());
            case DEREGISTER, CHANGE_NOT_SET -> Allowance.UNLIMITED;
        };
    }

    /**
     * Returns how far a registration may exceed the quota. The restart of a known instance may use half of the reserve. An instance
     * that is not registered counts as known if the request contains its previous incarnation, or if it has a tombstone.
     */
    private static Allowance allowance(RegistryState state, Registration request) {
        InstanceName key = RequestedInstance.of(request.getInstance()).name();
        if (key.service().namespace().equals(ServiceName.SYSTEM_NAMESPACE)) {
            return Allowance.RESERVE;
        }
        ServiceEntry service = state.catalog().service(key.service());
        InstanceRecord current = service == null ? null : service.instance(key.id());
        boolean returns = current == null
                ? request.getSupersedes() != 0 || (service != null && service.tombstone(key.id()) != null)
                : request.getInstance().size() <= current.size() + MAX_RESTART_GROWTH_BYTES;
        return returns || key.service().namespace().equals(ServiceName.LOCKS_NAMESPACE)
                ? Allowance.HALF_RESERVE
                : Allowance.QUOTA;
    }

    private static Allowance allowance(RegistryState state, UpdateRequest request) {
        InstanceRecord current = state.catalog().instance(InstanceName.of(request.getKey()));
        if ((!request.hasMetadata() && request.getRemoveMetadataCount() == 0) || current == null) {
            return Allowance.UNLIMITED;
        }
        boolean onlySystemGrows = current.service().namespace().equals(ServiceName.SYSTEM_NAMESPACE)
                || userChars(request.getMetadata().getEntriesMap())
                        <= userChars(current.toInstance().getMetadataMap());
        return onlySystemGrows ? Allowance.RESERVE : Allowance.QUOTA;
    }

    private static int userChars(Map<String, String> metadata) {
        int chars = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            if (!SystemMetadata.isKey(entry.getKey())) {
                chars += entry.getKey().length() + entry.getValue().length();
            }
        }
        return chars;
    }
}
