// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lock.LockHold;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.Lock;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists locks in pages. Stateless. */
final class LockPages {
    private LockPages() {}

    static ListLocksResponse answer(
            RegistryState state,
            ListLocksRequest request,
            Predicate<String> visible,
            Function<String, LockQueue> queues) {
        int limit = request.getLimit() == 0 ? Limits.MAX_LOCKS_PER_PAGE : request.getLimit();
        ListLocksResponse.Builder page = ListLocksResponse.newBuilder().setHeader(state.header(0));
        for (String name : names(state, request.getAfter(), limit + 1, visible)) {
            if (page.getLocksCount() == limit) {
                return page.setNext(page.getLocks(limit - 1).getName()).build();
            }
            page.addLocks(describe(LockState.of(state, name), queues.apply(name)));
        }
        return page.build();
    }

    /**
     * Returns the sorted names of the visible locks after {@code after}: at least the first {@code count}, if there are that
     * many. It searches both the registered instances and the holds, because a lock can appear in either or in both.
     */
    private static SortedSet<String> names(RegistryState state, String after, int count, Predicate<String> visible) {
        SortedSet<String> names = new TreeSet<>();
        for (ServiceEntry service : state.catalog().servicesAfter(LockInstanceNames.NAMESPACE, after)) {
            if (names.size() == count || !service.namespace().equals(LockInstanceNames.NAMESPACE)) {
                break;
            }
            if (service.instance(LockInstanceNames.HOLDER) != null && visible.test(service.service())) {
                names.add(service.service());
            }
        }
        int holds = 0;
        for (LockHold hold : state.locks().after(after)) {
            if (visible.test(hold.name())) {
                names.add(hold.name());
                if (++holds == count) {
                    break;
                }
            }
        }
        return names;
    }

    private static Lock describe(LockState lock, LockQueue queue) {
        Lock.Builder described = Lock.newBuilder()
                .setName(lock.name())
                .setToken(lock.token())
                .setOwner(lock.holder().owner())
                .setAcquiredAtMillis(lock.holder().sinceMillis())
                .setRevoked(lock.isRevoked())
                .setWaiters(queue.waiterCount());
        LockHold hold = lock.hold();
        if (hold != null) {
            described.setKept(hold.kept() && !lock.isRevoked()).setRemainingMillis(queue.remainingMillis(lock));
        }
        return described.build();
    }
}
