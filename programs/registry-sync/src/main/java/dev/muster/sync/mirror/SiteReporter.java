// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import com.google.common.base.Ascii;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.ValueParsers;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.SiteFailure;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes the contact with one site, for the registry and the log. Not thread-safe. */
final class SiteReporter {
    static final ServiceName REPORTS = new ServiceName(SystemNames.NAMESPACE, MirrorNames.SITES);

    private static final int MAX_PROBLEM_CHARS = 600;
    private static final String NOT_LISTED = "its services cannot be listed, so new ones are not found";
    private static final String RESTORED = "it was restored from a backup, so removals wait for "
            + RestoreGuard.WAIT_MILLIS / 1000 + " s; copies of instances that are gone stay listed until then";

    private final SiteCopyPolicy source;
    private final MirrorSettings sites;
    private final FollowedCluster local;
    private final Supplier<Instant> wallClock;
    private final MirrorLog log;

    /** This process's own report; empty while it knows no more than its predecessor. */
    private Optional<SiteReport> own = Optional.empty();

    private @Nullable Outage outage;
    private boolean hadContact;
    private boolean hasLoggedRefusal;
    private long contactSince;
    private boolean wasRestored;

    /**
     * A period without contact. It keeps its first reason, because each attempt fails with another text. The exception
     * is the first refusal, which replaces any other reason.
     */
    private record Outage(Optional<Instant> since, String reason, boolean isRefusal) {}

    SiteReporter(
            SiteCopyPolicy source,
            MirrorSettings sites,
            FollowedCluster local,
            Supplier<Instant> wallClock,
            MirrorLog log) {
        this.source = source;
        this.sites = sites;
        this.local = local;
        this.wallClock = wallClock;
        this.log = log;
        local.follower().pin(REPORTS);
    }

    /**
     * Passes the active mirror's report about this site to the {@link SiteCopyPolicy}, so that this standby mirror can continue
     * from it after a takeover.
     */
    void standBy(long now) {
        listed().ifPresent(report -> source.inherit(report, now));
    }

    void update(long now, ServiceWriter writer) {
        boolean hasContact = now - source.lastContact() < SiteCopyPolicy.CONTACT_MILLIS;
        if (hasContact && !hadContact) {
            contactSince = now;
            hasLoggedRefusal = false;
            log.reset(noContact());
            log.tell("contact with the site " + name());
        }
        hadContact = hasContact;
        logRestore();
        own = hasContact ? Optional.of(withContact(now, writer)) : withoutContact(now);
    }

    private void logRestore() {
        if (source.isRestored() && !wasRestored) {
            log.tell("warning: site " + name() + ": " + RESTORED);
        } else if (wasRestored && !source.isRestored()) {
            log.tell("site " + name() + ": removals no longer wait");
        }
        wasRestored = source.isRestored();
    }

    private SiteReport withContact(long now, ServiceWriter writer) {
        outage = null;
        String problem = findAndLogProblem(now, writer);
        if (source.isRestored()) {
            problem = problem.isEmpty() ? RESTORED : RESTORED + "; also, " + problem;
        }
        return report(true, Optional.empty(), problem);
    }

    /** Returns and logs a description of what is not copied; empty if there is no problem. */
    private String findAndLogProblem(long now, ServiceWriter writer) {
        String subject = "site " + name();
        Optional<String> problem = writer.problem(this::concerns).or(() -> source.omission(now));
        if (problem.isPresent()) {
            log.warn(subject, problem.get(), now);
            return problem.get();
        }
        Optional<SiteFailure> listing = source.lastingListingFailure(now);
        if (listing.isEmpty()) {
            log.clear(subject, "the problem has ended");
        } else if (now - contactSince >= SiteCopyPolicy.CONTACT_MILLIS) {
            // A listing failure is reported only after the contact has lasted for a while, because an earlier failure
            // may still stem from the outage. Only the log has the reason, which changes with each attempt.
            log.warn(subject, NOT_LISTED + ": " + listing.get().text(), now);
            return NOT_LISTED;
        }
        return "";
    }

    private boolean concerns(ServiceName localService) {
        return source.services().contains(source.site().originalOf(localService).orElse(localService));
    }

    private Optional<SiteReport> withoutContact(long now) {
        Optional<SiteFailure> failure = source.failure(now);
        if (failure.isEmpty() && now < SiteCopyPolicy.CONTACT_MILLIS) {
            return Optional.empty();
        }
        String reason = failure.map(SiteFailure::text).orElse("no node sends current lists");
        boolean isRefusal = failure.filter(SiteFailure::isRejection).isPresent();
        if (isRefusal && !hasLoggedRefusal) {
            hasLoggedRefusal = true;
            log.reset(noContact());
        }
        log.warn(noContact(), reason, now);
        if (source.hasInheritedContact(now)) {
            return Optional.empty();
        }
        Outage current = outage;
        if (current == null || (isRefusal && !current.isRefusal())) {
            current = new Outage(lastContact(now), reason, isRefusal);
            outage = current;
        }
        Optional<Instant> since = current.since().or(() -> listed().flatMap(SiteReport::lastContact));
        return Optional.of(report(
                false, since, current.reason() + (source.servesWithoutContact() ? SiteReport.STILL_SERVED : "")));
    }

    private Optional<Instant> lastContact(long now) {
        return source.lastContact() == FollowedCluster.NEVER
                ? Optional.empty()
                : Optional.of(
                        wallClock.get().minusMillis(now - source.lastContact()).truncatedTo(ChronoUnit.SECONDS));
    }

    private SiteReport report(boolean hasContact, Optional<Instant> lastContact, String problem) {
        return new SiteReport(
                name(),
                hasContact,
                sites.all().indexOf(source.site()) + 1,
                (int) source.services().stream().filter(source::hasCopies).count(),
                ValueParsers.text(sites.staleOf(source.site())),
                lastContact,
                Ascii.truncate(problem, MAX_PROBLEM_CHARS, "...").replaceAll("[^ -~]", " "),
                source.epoch(),
                source.isRestored());
    }

    /** Returns the report that should be listed; empty before anything is known. */
    Optional<ServiceInstance> wanted() {
        return own.or(this::listed)
                .map(report -> InstanceCopier.report(REPORTS, name(), report.metadata())
                        .status(report.hasContact() ? InstanceStatus.UP : InstanceStatus.DOWN));
    }

    private Optional<SiteReport> listed() {
        return local.known(REPORTS).stream()
                .filter(instance -> instance.id().equals(name()))
                .map(instance -> SiteReport.of(name(), instance.status() == InstanceStatus.UP, instance.metadata()))
                .findFirst();
    }

    private String name() {
        return source.site().name();
    }

    private String noContact() {
        return "no contact with the site " + name();
    }
}
