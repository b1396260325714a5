// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.testing.check.Patience;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.ObservedList;
import dev.muster.testing.history.OutdatedView;
import dev.muster.testing.history.Span;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Follows a service with a view. Its listener can be slow, which holds up all listeners of the process. Not thread-safe. */
final class Viewer {
    /** A view reports a problem after 12 s without a confirmation, and the last one may have been under way for long. */
    private static final Duration LONGEST_SILENCE = Patience.TRANSIT.plusSeconds(12);

    private final ClientProcess process;
    private final Truth truth;
    private final ServiceView view;
    private final String name;
    private final int slowPercent;
    private final long opened;
    private long lastList;
    private long sampledRevision;
    private boolean closed;

    private Viewer(ClientProcess process, String service, int slowPercent) {
        this.process = process;
        this.truth = process.stage.truth;
        this.view = process.client.view(service);
        this.slowPercent = slowPercent;
        this.opened = process.now();
        this.lastList = opened;
        this.name = "the view of " + service + " in " + process.name() + " from " + Span.seconds(opened);
    }

    /** Opens a view, and now and then replaces it. The listener is slow in this share of its calls. */
    static void start(ClientProcess process, String service, int slowPercent) {
        process.after(process.millis(1, 1_000), () -> new Viewer(process, service, slowPercent).follow());
    }

    private void follow() {
        var _ = view.onChange(this::received);
        process.stage.observations.addSampler(this::sample);
        process.onClose(() -> closed = true);
        process.beginAfter(process.seconds(10, 200), () -> {
            closed = true;
            view.close();
            start(process, view.service(), slowPercent);
        });
    }

    /** Before the first leader, nodes send an empty list that belongs to no epoch. */
    private static boolean hasEpoch(ServiceSnapshot list) {
        return list.position().epochId() != 0 || !list.all().isEmpty();
    }

    private void received(ServiceSnapshot list) {
        if (!hasEpoch(list)) {
            return;
        }
        int epoch = truth.epoch(list.position().epochId());
        process.note(
                Occurrence.LIST_RECEIVED,
                list.service() + " at revision " + list.position().revision() + " of epoch " + epoch);
        process.sighted("a list of " + list.service(), epoch, lastList);
        lastList = process.now();
        record(name, list, list.position().revision());
        if (process.chance(slowPercent)) {
            Duration time = process.seconds(1, 30);
            process.note(Occurrence.LISTENER_SLOW, time.toMillis() + " ms");
            process.keepBusy(time);
        }
    }

    private boolean sample() {
        if (closed || process.isKilled()) {
            return false;
        }
        process.checkRestartIsReported(name, view.problem());
        view.current().filter(Viewer::hasEpoch).ifPresentOrElse(this::sample, () -> outdated(opened, Optional.empty()));
        return true;
    }

    private void sample(ServiceSnapshot list) {
        int epoch = truth.epoch(list.position().epochId());
        long revision = view.revision();
        if (revision != sampledRevision && revision != list.position().revision()) {
            // The view claims that its list is still that of the registry at this revision.
            record(name + ", as confirmed,", list, revision);
        }
        sampledRevision = revision;
        truth.outdatedSince(view.service(), epoch, revision)
                .ifPresent(since -> outdated(
                        Math.max(opened, since), epoch == truth.newestEpoch() ? view.knownAge() : Optional.empty()));
    }

    private void outdated(long since, Optional<Duration> age) {
        // Frames that have waited for the end of a pause count as new.
        long silent = Math.max(since, process.resumed());
        if (truth.newestEpoch() == 0
                && view.problem().isEmpty()
                && process.now() - silent > LONGEST_SILENCE.toNanos()) {
            process.violated(
                    Guarantee.FALSE_STATES,
                    name + " is outdated since " + Span.seconds(since) + ", and has no problem");
        }
        process.stage.observations.outdatedViews.add(
                new OutdatedView(process.name(), view.service(), new Span(since, process.now()), age));
    }

    private void record(String watch, ServiceSnapshot list, long revision) {
        Map<String, Long> modified = new HashMap<>();
        list.all()
                .forEach(instance ->
                        modified.put(instance.id(), instance.listing().modifyRevision()));
        process.stage
                .observations
                .contention(truth.epoch(list.position().epochId()))
                .history()
                .add(new ObservedList(watch, list.service(), revision, modified, process.now()));
    }
}
