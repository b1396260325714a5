// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One route of a proxy: its file, the live view of its service, and the upstreams that the proxy's check accepted or
 * rejected. Confined to the keeper's event loop, except {@link #file}, which a running check uses exclusively.
 */
final class Route {
    private static final Logger LOG = LoggerFactory.getLogger(Route.class);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);
    /**
     * Retry interval for rejected upstreams. A check may fail because of a temporary DNS failure or because of other
     * files.
     */
    private static final Duration RETRY = Duration.ofSeconds(30);

    /**
     * Maximum wait for this keeper's own instances to appear in the list, so that a stuck registration does not freeze
     * the routes.
     */
    private static final Duration OWN_INSTANCES_TIMEOUT = Duration.ofSeconds(10);

    /** Time that the proxy is given to apply new routes, because a reload command returns before it uses them. */
    private static final Duration RELOAD_TIME = Duration.ofMillis(300);

    private final Manifest.Route definition;
    private final RouteTemplate template;
    private final RouteFile file;
    private final Optional<ServiceView> view;
    private final SlowInstanceTracker busy = new SlowInstanceTracker();

    private Optional<String> acceptedText;
    private Instant confirmedAt;
    private Instant savedConfirmation;
    /**
     * The upstreams in the file content that the proxy's check last accepted. Empty until a check has passed in this
     * keeper process.
     */
    private Set<Upstream> proven = Set.of();

    private boolean checkRequired;
    /** The upstreams that the check rejects, each with the output of the check. */
    private final Map<Upstream, String> leftOut = new LinkedHashMap<>();

    private Optional<List<Upstream>> lastRejected = Optional.empty();
    private String rejectionReason = "";
    private Instant retryAt = Instant.MIN;

    /** The deadline of the wait for this keeper's own instances; null while the list lacks none of them. */
    private @Nullable Instant awaitsOwnUntil;

    // Three revisions of the service's instance list: the one last read, the last one that needs no further check by
    // the proxy, and the last one that the proxy has had time to load.
    private long readRevision;
    private long handledRevision;
    private long activeRevision;
    private Instant activeAt = Instant.MIN;

    Route(Manifest.Route definition, Path folder, Optional<ServiceView> view) throws IOException {
        this.definition = definition;
        this.view = view;
        this.template = RouteTemplate.read(definition.template());
        this.file = RouteFile.open(definition.file(), folder.resolve(definition.name()));
        this.acceptedText = file.accepted();
        this.confirmedAt = acceptedText.isPresent() ? file.confirmedAt() : Instant.EPOCH;
        this.savedConfirmation = confirmedAt;
    }

    RouteFile file() {
        return file;
    }

    Set<Upstream> proven() {
        return proven;
    }

    String text(List<Upstream> upstreams) {
        return template.text(definition.service(), upstreams);
    }

    void close() {
        view.ifPresent(ServiceView::close);
    }

    RouteFileUpdater.State state(Instant now) {
        return new RouteFileUpdater.State(
                definition.name(),
                definition.service(),
                acceptedText.map(text -> Duration.between(confirmedAt, now)),
                problem());
    }

    /**
     * Requires a new check of the present upstreams. Needed after the proxy ended: a host name that no longer resolves
     * prevents its next start, although the proxy resolved that name when it read the file.
     */
    void requireCheck() {
        checkRequired = true;
    }

    /**
     * Whether updates of the file are deferred, because this keeper's units are not yet listed again after a lost lease
     * or a restore.
     */
    boolean awaitsOwnInstances(RouteFileUpdater.Proxy proxy, Instant now) {
        if (view.flatMap(ServiceView::current).filter(proxy::lacksOwnInstance).isEmpty()) {
            awaitsOwnUntil = null;
            return false;
        }
        if (awaitsOwnUntil == null) {
            awaitsOwnUntil = now.plus(OWN_INSTANCES_TIMEOUT);
        }
        return now.isBefore(awaitsOwnUntil);
    }

    /**
     * Returns the upstreams that the proxy's check has to validate now. Empty if the proxy's file already contains
     * them, or if the check has recently rejected them.
     */
    Optional<List<Upstream>> pendingUpstreams(Map<InstanceKey, Readiness> own, Instant now) {
        Optional<ServiceSnapshot> list = view.flatMap(ServiceView::current);
        list.ifPresent(snapshot -> readRevision = snapshot.position().revision());
        list.ifPresent(snapshot -> busy.update(snapshot, own, hasUpstreams()));
        Optional<List<Upstream>> registered = list.map(this::upstreams);
        if (registered.isEmpty()) {
            return Optional.empty();
        }
        boolean forced = checkRequired;
        checkRequired = false;
        boolean retry = forced || !now.isBefore(retryAt);
        leftOut.keySet().retainAll(registered.get());
        List<Upstream> candidates = registered.get().stream()
                .filter(each -> retry || !leftOut.containsKey(each))
                .toList();
        if (!forced && acceptedText.equals(Optional.of(text(candidates)))) {
            rejectionReason = "";
            confirm(now);
            return Optional.empty();
        }
        return retry || !lastRejected.equals(Optional.of(candidates)) ? Optional.of(candidates) : Optional.empty();
    }

    private List<Upstream> upstreams(ServiceSnapshot list) {
        List<Upstream> serving = RouteTemplate.upstreams(definition.endpoint(), list.serving());
        boolean wouldBeEmpty = leftOut.keySet().containsAll(serving);
        return wouldBeEmpty ? RouteTemplate.upstreams(definition.endpoint(), busy.withServing(list)) : serving;
    }

    private boolean hasUpstreams() {
        return acceptedText.isPresent() && !acceptedText.get().equals(text(List.of()));
    }

    /**
     * Records that the instance list last read by {@link #pendingUpstreams} needs no further check. The proxy is
     * assumed to have loaded that revision after {@link #RELOAD_TIME}.
     */
    void handled(Instant now) {
        if (!now.isBefore(activeAt)) {
            activeRevision = handledRevision;
            if (handledRevision != readRevision) {
                handledRevision = readRevision;
                activeAt = now.plus(RELOAD_TIME);
            }
        }
    }

    /** Whether this route leads to the service of this instance, so that the proxy's file may contain the instance. */
    boolean leadsTo(InstanceKey instance) {
        return definition.service().equals(instance.service())
                && view.map(live -> live.namespace().equals(instance.namespace()))
                        .orElse(acceptedText.isPresent());
    }

    /** Whether a list of this revision or a later one has been handled, and the proxy has had time to load it. */
    boolean hasHandled(long revision) {
        return view.isPresent() && activeRevision >= revision;
    }

    /**
     * Whether the proxy's start need not wait for this file any longer: the check has accepted or rejected its content,
     * or there is no registry.
     */
    boolean isWritten() {
        return view.isEmpty() || acceptedText.isPresent() || lastRejected.isPresent();
    }

    /** Why the proxy's file does not reflect what the registry lists for this instance; empty if it does. */
    Optional<String> problemWith(InstanceKey instance) {
        boolean isAffected = !rejectionReason.isEmpty()
                || leftOut.keySet().stream().anyMatch(upstream -> upstream.id().equals(instance.id()));
        return isAffected ? Optional.of(problem()) : Optional.empty();
    }

    private void confirm(Instant now) {
        Instant confirmed = confirmedAt(now);
        if (confirmed.isAfter(confirmedAt)) {
            confirmedAt = confirmed;
        }
        if (!confirmedAt.isBefore(savedConfirmation.plus(SAVE_INTERVAL))) {
            savedConfirmation = confirmedAt;
            try {
                file.confirm(confirmedAt);
            } catch (IOException e) {
                LOG.warn("cannot save the time of the last confirmation of {}: {}", definition.file(), e.toString());
            }
        }
    }

    /** The last time at which the live view was known to be current; {@link Instant#EPOCH} if its age is unknown. */
    Instant confirmedAt(Instant now) {
        Duration age = view.orElseThrow().age();
        return age.compareTo(Duration.between(Instant.EPOCH, now)) > 0 ? Instant.EPOCH : now.minus(age);
    }

    /**
     * The proxy's check accepted these upstreams.
     *
     * @param rejected the upstreams that it rejected, each with the output of the check
     * @return the problem to report, if it is new
     */
    Optional<String> checkAccepted(List<Upstream> upstreams, Map<Upstream, String> rejected, Instant now) {
        Optional<String> text = Optional.of(text(upstreams));
        if (!text.equals(acceptedText)) {
            LOG.info("updated the routes to {} in {}", definition.service(), definition.file());
        }
        boolean newProblem = !leftOut.keySet().containsAll(rejected.keySet());
        acceptedText = text;
        confirmedAt = confirmedAt(now);
        savedConfirmation = confirmedAt;
        proven = Set.copyOf(upstreams);
        // Upstreams that were not part of this check remain left out.
        leftOut.keySet().removeAll(proven);
        leftOut.putAll(rejected);
        lastRejected = Optional.empty();
        rejectionReason = "";
        if (!rejected.isEmpty() || !now.isBefore(retryAt)) {
            retryAt = now.plus(RETRY);
        }
        return newProblem ? Optional.of(problem()) : Optional.empty();
    }

    /** The check rejected all changes, and the proxy keeps its present routes. Returns the problem, if it is new. */
    Optional<String> checkRejected(List<Upstream> upstreams, String reason, Instant now) {
        boolean newProblem = !lastRejected.equals(Optional.of(upstreams));
        lastRejected = Optional.of(upstreams);
        rejectionReason = reason;
        retryAt = now.plus(RETRY);
        return newProblem ? Optional.of(problem()) : Optional.empty();
    }

    private String problem() {
        if (!rejectionReason.isEmpty()) {
            return "the new routes to " + definition.service() + " were not activated, and the previous ones stay: "
                    + rejectionReason;
        }
        return leftOut.isEmpty()
                ? ""
                : "the routes to " + definition.service() + " do not contain "
                        + leftOut.keySet().stream().map(Upstream::toString).collect(Collectors.joining(", "))
                        + ", but all others: "
                        + leftOut.values().stream().distinct().collect(Collectors.joining("; "));
    }
}
