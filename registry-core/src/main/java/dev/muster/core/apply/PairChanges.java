// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.event.OpenPair;
import dev.muster.core.event.OpenPair.Name;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.EventType;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes pairs of client events. A BEFORE opens a pair, and exactly one AFTER or INTERRUPTED closes it.
 *
 * <p>A pair belongs to a named owner, not to a session. It stays open for a grace period after its session has ended,
 * so that the next process of the owner can append the AFTER. The grace period is an ordinary lease. When it expires,
 * the registry appends INTERRUPTED. Stateless.
 *
 * <p>An AFTER that arrives after INTERRUPTED is refused, so that the log never has two outcomes for one pair. The grace period is a
 * lease because a deadline for each pair would need a second expiry mechanism.
 */
final class PairChanges {
    private PairChanges() {}

    /** Opens or closes the pair of the request, and sets the pair of the event. */
    static void append(Draft draft, AppendEventRequest request, EventDraft event) {
        Pair pair = request.getPair();
        Name name = new Name(pair.getOwner(), pair.getId());
        if (pair.getPart() == PairPart.PAIR_PART_BEFORE) {
            open(draft, name, request);
            event.setPair(pair);
        } else {
            event.setPair(pair.toBuilder()
                    .setBefore(close(draft, name).beforeSequence())
                    .build());
        }
    }

    /**
     * Moves the open pairs of an ended session to a lease for the grace period. All sessions that end in the same
     * command share this lease.
     */
    static void sessionEnded(Draft draft, long session) {
        int graceMillis = draft.settings().getPairGraceMillis();
        for (OpenPair pair : draft.pairs.underLease(session)) {
            long lease = draft.nextRevision();
            if (draft.leases.get(lease) == null) {
                draft.leases = draft.leases.with(new Lease(lease, graceMillis, 0, 0, ""));
                draft.emit(
                                EventType.EVENT_TYPE_LEASE_GRANTED,
                                "granted for " + graceMillis + " ms to pairs of events left open by their session")
                        .setLease(lease)
                        .setSession(session);
            }
            draft.pairs = draft.pairs.with(pair.withLease(lease));
        }
    }

    /** Interrupts the pairs under an ended lease. */
    static void leaseEnded(Draft draft, long lease) {
        for (OpenPair pair : draft.pairs.underLease(lease)) {
            draft.pairs = draft.pairs.without(pair.name());
            EventDraft event = draft.emit(
                            EventType.EVENT_TYPE_CLIENT_INTERRUPTED,
                            "nobody said what came of event " + pair.beforeSequence() + " before lease " + lease
                                    + " ended")
                    .setKind(pair.kind())
                    .setLease(lease)
                    .setPair(Pair.newBuilder()
                            .setOwner(pair.name().owner())
                            .setId(pair.name().id())
                            .setPart(PairPart.PAIR_PART_INTERRUPTED)
                            .setBefore(pair.beforeSequence())
                            .build());
            InstanceName key = pair.key();
            if (key != null) {
                event.setKey(key);
            }
        }
    }

    private static void open(Draft draft, Name name, AppendEventRequest request) {
        OpenPair open = draft.pairs.get(name);
        if (open != null) {
            throw Rejection.pairOpen(open);
        }
        int maxPairs = draft.settings().getMaxPairs();
        if (draft.pairs.size() >= maxPairs) {
            throw Rejection.limit("max_pairs", maxPairs, "close those that are open");
        }
        draft.pairs = draft.pairs.with(new OpenPair(
                name, draft.lastEventSequence(), draft.command().getSession(), request.getKind(), key(request)));
    }

    private static OpenPair close(Draft draft, Name name) {
        OpenPair open = draft.pairs.get(name);
        if (open == null) {
            throw Rejection.pairNotOpen(name);
        }
        draft.pairs = draft.pairs.without(name);
        return open;
    }

    private static @Nullable InstanceName key(AppendEventRequest request) {
        return request.hasKey() ? InstanceName.of(request.getKey()) : null;
    }
}
