// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.v1.ExpectedDenial;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Records which requests a cluster with open access would deny if access were restricted, so that an operator can
 * create the missing roles first. Records nothing while there are neither roles nor principals. Thread-safe.
 *
 * <p>Reporting denials only after access is restricted would be too late, because the first real denial is already an
 * outage.
 */
public final class AccessDryRun {
    private static final int MAX_DENIALS = 1_000;
    private static final long MAX_AGE_MILLIS = Duration.ofDays(1).toMillis();

    private final LongSupplier clockMillis;
    private final Map<String, ExpectedDenial> denials = new LinkedHashMap<>();
    /** The rules that were checked last, and the same rules without open access. */
    private volatile Rules rules = new Rules(AccessControl.empty(), AccessControl.empty());

    private record Rules(AccessControl open, AccessControl restricted) {}

    public AccessDryRun(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Whether {@link #check} has an effect. */
    public static boolean isActive(AccessControl access) {
        return access.isOpen() && !access.isEmpty();
    }

    /** Records the request if the caller would not have the permission. */
    public void check(AccessControl access, Caller caller, Message request) {
        if (!isActive(access)) {
            return;
        }
        Rules current = rules;
        if (current.open() != access) {
            current = new Rules(access, access.restricted());
            rules = current;
        }
        try {
            caller.checkPermission(current.restricted(), request);
        } catch (Rejection denied) {
            add(caller.describe(), denied.error().getMessage().split(";", 2)[0]);
        }
    }

    private synchronized void add(String caller, String reason) {
        ExpectedDenial known = denials.remove(caller + reason);
        if (known == null && denials.size() >= MAX_DENIALS) {
            denials.remove(denials.keySet().iterator().next());
        }
        denials.put(
                caller + reason,
                ExpectedDenial.newBuilder()
                        .setCaller(caller)
                        .setReason(reason)
                        .setCount(known == null ? 1 : known.getCount() + 1)
                        .setLastMillis(clockMillis.getAsLong())
                        .build());
    }

    /** The recorded requests of the last day, the newest last. */
    public synchronized List<ExpectedDenial> denials() {
        long oldest = clockMillis.getAsLong() - MAX_AGE_MILLIS;
        denials.values().removeIf(denial -> denial.getLastMillis() < oldest);
        return List.copyOf(denials.values());
    }
}
