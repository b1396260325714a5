// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import dev.muster.host.control.Attribution;
import dev.muster.keeper.manifest.Manifest;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A manifest together with the files of its program. Immutable. Part of the file of a {@link History}.
 *
 * @param id the id from the manifest key {@code release}, or else a digest of text and files
 * @param atMillis when it has last begun to serve, or has failed
 * @param text the whole manifest
 * @param files a fingerprint of each program file or directory, by path; see {@link ReleaseFingerprints}
 * @param cause why its deployment has failed; otherwise empty
 * @param deployedBy who has last deployed it; empty if unknown
 * @param label the name that a deployment has given it; empty if there is none
 */
public record Release(
        String id,
        long atMillis,
        String version,
        String text,
        Map<String, String> files,
        Standing standing,
        boolean hasServed,
        String cause,
        String deployedBy,
        String label) {
    /**
     * Supplies defaults for history files of Muster 0.7.0 and older, which lack {@code deployedBy} and {@code label}.
     */
    public Release {
        deployedBy = Objects.requireNonNullElse(deployedBy, "");
        label = Objects.requireNonNullElse(label, "");
    }

    /** Whether a rollback may choose a release. */
    public enum Standing {
        GOOD,
        /** A rollback has replaced or skipped this release. */
        WITHDRAWN,
        /** Its last deployment has failed. */
        FAILED
    }

    /** Returns a release that has not served yet. */
    public static Release of(Manifest manifest, Map<String, String> files, Instant now) {
        String text = manifest.source().text();
        return new Release(
                manifest.release().orElseGet(() -> ReleaseFingerprints.digest(text + new TreeMap<>(files))),
                now.toEpochMilli(),
                manifest.listing().map(Manifest.Listing::version).orElse(""),
                text,
                files,
                Standing.GOOD,
                false,
                "",
                "",
                "");
    }

    boolean isGood() {
        return standing == Standing.GOOD;
    }

    Release served() {
        return new Release(id, atMillis, version, text, files, Standing.GOOD, true, "", deployedBy, label);
    }

    Release withdrawn() {
        return new Release(id, atMillis, version, text, files, Standing.WITHDRAWN, hasServed, "", deployedBy, label);
    }

    Release failed(long failedAtMillis, String reason) {
        return new Release(
                id, failedAtMillis, version, text, files, Standing.FAILED, hasServed, reason, deployedBy, label);
    }

    public Attribution attribution() {
        return new Attribution(deployedBy, label);
    }

    /**
     * Returns a copy with the deployer and the label of this attribution. If the attribution has no label, the present
     * one is kept.
     */
    Release by(Attribution attribution) {
        return new Release(
                id,
                atMillis,
                version,
                text,
                files,
                standing,
                hasServed,
                cause,
                attribution.by(),
                attribution.label().isEmpty() ? label : attribution.label());
    }
}
