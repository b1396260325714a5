// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.core.Limits;
import java.util.concurrent.TimeUnit;

/**
 * The times that a client announces for its lease, in seconds. Immutable.
 *
 * <p>Unlike Eureka, the bridge does not double every duration: a killed instance would stay listed for three minutes.
 *
 * @param interval the time between two heartbeats
 */
record EurekaLease(int duration, int interval) {
    static final String FIELD = "leaseInfo";
    static final EurekaLease DEFAULT = new EurekaLease(90, 30);

    private static final String DURATION = "durationInSecs";
    private static final String INTERVAL = "renewalIntervalInSecs";

    /** Reads the lease of a registration. A missing time gets its default, and so does 0, which clients send for a time that is not set. */
    static EurekaLease of(EurekaJsonReader instance) {
        EurekaJsonReader lease = instance.object(FIELD);
        return new EurekaLease(
                lease.number(DURATION).filter(seconds -> seconds > 0).orElse(DEFAULT.duration),
                lease.number(INTERVAL).filter(seconds -> seconds > 0).orElse(DEFAULT.interval));
    }

    /**
     * Returns the TTL of the lease in this registry: the announced duration, or two heartbeat intervals if that is longer, but at most
     * twice the duration. Eureka expires a lease only after twice the duration, so some clients send heartbeats too rarely for the
     * duration itself.
     */
    int ttlMillis() {
        long seconds = Math.max(duration, 2L * Math.min(interval, duration));
        return (int) Math.min(Limits.MAX_TTL_MILLIS, TimeUnit.SECONDS.toMillis(seconds));
    }

    JsonObject toJson() {
        JsonObject lease = new JsonObject();
        lease.addProperty(INTERVAL, interval);
        lease.addProperty(DURATION, duration);
        return lease;
    }

    /**
     * Returns the lease as a list shows it. Only the leader knows when heartbeats arrive, so the time of the registration is also given
     * as the time of the last renewal.
     */
    JsonObject toJson(long registeredAtMillis) {
        JsonObject lease = toJson();
        lease.addProperty("registrationTimestamp", registeredAtMillis);
        lease.addProperty("lastRenewalTimestamp", registeredAtMillis);
        lease.addProperty("evictionTimestamp", 0);
        lease.addProperty("serviceUpTimestamp", registeredAtMillis);
        return lease;
    }
}
