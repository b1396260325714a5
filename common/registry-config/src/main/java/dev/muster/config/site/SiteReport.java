// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.site;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The status of another site, as last reported by the active mirror, which copies that site's instances into this cluster. No field
 * changes while the sites are idle. Immutable.
 *
 * <p>Unlike the copied instances, a report has no lease. When no mirror runs, the copies have to expire, but the report has to stay so
 * that the alert about the site goes on. The time {@code lastContact} is only for display; each process measures timeouts with its own
 * monotonic clock.
 *
 * @param name the name of the site, which is the id of the report
 * @param hasContact whether the status of the report is UP
 * @param order 1 for the nearest site
 * @param services the number of services with copies
 * @param stale after which time without contact the copies are removed, as text
 * @param lastContact when the contact ended; empty while there is contact, and if that is unknown
 * @param problem why there is no contact, or what is not copied; empty for none
 * @param epoch the epoch of the site whose removals are copied; empty if unknown
 * @param isRestored whether removals wait because the site was restored from a backup
 */
public record SiteReport(
        String name,
        boolean hasContact,
        int order,
        int services,
        String stale,
        Optional<Instant> lastContact,
        String problem,
        String epoch,
        boolean isRestored) {
    /** The suffix of the problem text for a Kubernetes site that has copies, but no contact. */
    public static final String STILL_SERVED = "; its pods are still served as last seen";

    private static final String ORDER = "order";
    private static final String SERVICES = "services";
    private static final String STALE = "stale";
    private static final String LAST_CONTACT = "last-contact";
    private static final String PROBLEM = "problem";
    private static final String EPOCH = "epoch";
    private static final String RESTORED = "restored";

    /**
     * Reads a report from the id, the status and the metadata of its instance. Other programs can write that metadata too, so invalid
     * values are treated as missing.
     */
    public static SiteReport of(String id, boolean isUp, Map<String, String> metadata) {
        return new SiteReport(
                id,
                isUp,
                number(metadata.getOrDefault(ORDER, "")),
                number(metadata.getOrDefault(SERVICES, "")),
                metadata.getOrDefault(STALE, ""),
                time(metadata.getOrDefault(LAST_CONTACT, "")),
                metadata.getOrDefault(PROBLEM, ""),
                metadata.getOrDefault(EPOCH, ""),
                Boolean.parseBoolean(metadata.get(RESTORED)));
    }

    /** Returns the entries that {@link #of} reads. */
    public Map<String, String> metadata() {
        Map<String, String> metadata = new TreeMap<>(Map.of(
                ORDER,
                String.valueOf(order),
                SERVICES,
                String.valueOf(services),
                STALE,
                stale,
                LAST_CONTACT,
                lastContact.map(Instant::toString).orElse(""),
                PROBLEM,
                problem,
                EPOCH,
                epoch,
                RESTORED,
                isRestored ? "true" : ""));
        metadata.values().removeIf(String::isEmpty);
        return metadata;
    }

    /** Returns the state of the site. {@code isAttended} says whether {@link MirrorNames#LOCK} is held. */
    public SiteState state(boolean isAttended) {
        if (!isAttended) {
            return SiteState.UNATTENDED;
        }
        if (!hasContact) {
            return SiteState.UNREACHABLE;
        }
        return problem.isEmpty() ? SiteState.CURRENT : SiteState.INCOMPLETE;
    }

    /** Returns the age of the copies: zero with contact, and empty if it is unknown. */
    public Optional<Duration> age(boolean isAttended, Instant now) {
        if (hasContact) {
            return isAttended ? Optional.of(Duration.ZERO) : Optional.empty();
        }
        return lastContact.map(then -> then.isAfter(now) ? Duration.ZERO : Duration.between(then, now));
    }

    private static int number(String text) {
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    }

    private static Optional<Instant> time(String text) {
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Instant.parse(text)).filter(Instant.EPOCH::isBefore);
        } catch (DateTimeException faulty) {
            return Optional.empty();
        }
    }
}
