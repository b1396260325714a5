// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.replacement;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one replacement, from its announcement to its outcome. {@link UnitProcesses} takes the steps. No I/O;
 * not thread-safe.
 *
 * <p>If the old process hangs or exits, its successor keeps running. If the registry becomes unavailable during the
 * replacement, both processes wait until the registration can be switched to the successor, and callers stay with the
 * old port until the registry returns.
 */
public final class Replacement {
    static final int MAX_ATTEMPTS = 3;
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /**
     * How long a successor stays on standby for an unconfirmed leak before it is stopped. This exceeds the two minutes
     * within which a reported leak would fill the heap.
     */
    static final Duration MAX_STANDBY = Duration.ofMinutes(3);

    // How long writing the diagnostic bundle may delay the stop of the old process. The limit depends on whether a
    // successor runs beside the old process, and on whether the old process hangs.
    private static final Duration BESIDE_SUCCESSOR = Duration.ofMinutes(6);
    private static final Duration HUNG_BESIDE_SUCCESSOR = Duration.ofMinutes(1);
    private static final Duration ALONE = Duration.ofMinutes(1);
    public static final Duration HUNG_ALONE = Duration.ofSeconds(15);

    /**
     * The persistent form, stored in the unit's file.
     *
     * @param incident null for a deployment
     * @param old identifies the process that is replaced
     * @param diagnosis the summary of its bundle; null until that is written
     */
    public record Stored(
            @Nullable MemoryIncident incident,
            ProcessRecord old,
            boolean overlaps,
            int failedAttempts,
            @Nullable String diagnosis) {}

    private ReplacementCause cause;
    private final UnitProcess old;
    private final boolean overlaps;
    private int failedAttempts;
    private Instant nextStep = Instant.MIN;
    private boolean isDiagnosing;
    private @Nullable String diagnosis;

    private @Nullable String failure;

    public Replacement(ReplacementCause cause, UnitProcess old, boolean overlaps) {
        this.cause = cause;
        this.old = old;
        this.overlaps = overlaps;
    }

    public Replacement(Stored stored, ReplacementCause cause, UnitProcess old) {
        this(cause, old, stored.overlaps());
        failedAttempts = stored.failedAttempts();
        diagnosis = stored.diagnosis();
    }

    public Stored toRecord() {
        return new Stored(
                incident().orElse(null),
                new ProcessRecord(old.start(), old.slot(), old.id().orElse(null), Map.of(), "", null),
                overlaps,
                failedAttempts,
                diagnosis);
    }

    public boolean isDeployment() {
        return cause instanceof ReplacementCause.NewManifest;
    }

    public Optional<MemoryIncident> incident() {
        return cause instanceof MemoryIncident incident ? Optional.of(incident) : Optional.empty();
    }

    /** Records a further memory error of the old process. */
    public void errorFollowed(MemoryError error) {
        if (cause instanceof MemoryIncident incident) {
            cause = incident.followedBy(error);
        }
    }

    /** The manifest being deployed; empty for a replacement after a memory error. */
    Optional<Manifest> target() {
        return cause instanceof ReplacementCause.NewManifest deployed
                ? Optional.of(deployed.target())
                : Optional.empty();
    }

    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    void failed(String reason) {
        failure = reason;
    }

    public UnitProcess old() {
        return old;
    }

    /** Whether the successor starts beside the old process. */
    public boolean overlaps() {
        return overlaps;
    }

    /**
     * Whether the old process keeps the calls for now, because it is still ready and its suspected leak is unconfirmed.
     */
    boolean isTentative() {
        return old.phase() == Phase.READY
                && !old.isStandby()
                && incident().filter(MemoryIncident::isTentative).isPresent();
    }

    /** Whether a successor may be started, or switched to. */
    boolean isDue(Instant now) {
        return !now.isBefore(nextStep);
    }

    void retrySoon(Instant now) {
        nextStep = now.plus(BACKOFF);
    }

    /** Counts a successor that has failed, and begins the backoff. */
    void attemptFailed(Instant now) {
        nextStep = now.plus(BACKOFF.multipliedBy(1L << failedAttempts));
        failedAttempts++;
    }

    boolean hasAttemptsLeft() {
        return failedAttempts < MAX_ATTEMPTS;
    }

    /** Whether the bundle should be requested now: the old process is drained, and no bundle has been requested yet. */
    boolean isDiagnosisDue(Instant now) {
        return !isDiagnosing && diagnosis == null && old.isDrained(now);
    }

    /**
     * Marks the diagnostic bundle as requested, and delays the stop of the old process so that the bundle can be
     * written.
     */
    void beginDiagnosis(Instant now) {
        isDiagnosing = true;
        Duration ifHung = overlaps ? HUNG_BESIDE_SUCCESSOR : HUNG_ALONE;
        Duration ifDrained = overlaps ? BESIDE_SUCCESSOR : ALONE;
        old.delay().keepUntil(now.plus(old.phase() == Phase.HUNG ? ifHung : ifDrained));
    }

    /** Records the summary of the bundle, which may be incomplete. */
    void diagnosed(String summary) {
        diagnosis = summary;
    }

    Optional<String> diagnosis() {
        return Optional.ofNullable(diagnosis);
    }
}
