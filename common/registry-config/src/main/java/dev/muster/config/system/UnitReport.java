// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of one unit, as its keeper publishes it in the metadata of an instance; see {@link UnitNames}. It has no text from a
 * program or a file, because that can contain secrets. Immutable.
 *
 * @param manifest the name of its manifest, which all replicas of the unit share
 * @param wanted false if an operator has stopped the unit
 * @param phase as in {@code muster keeper ps}
 * @param sinceMillis when the fault began, or else the phase, in epoch milliseconds
 * @param release the release id, or else the version; empty if the manifest has neither
 * @param deployedBy who has deployed that release; empty if unknown
 * @param instance the instance that the keeper registers for it, as {@code NAMESPACE/SERVICE/ID}; empty if there is none
 * @param deploying whether a deployment is replacing its process
 * @param drift which file has changed since the running process was started, if any
 * @param driftSinceMillis when the keeper noticed the drift; 0 without drift
 */
public record UnitReport(
        String manifest,
        boolean wanted,
        String phase,
        Fault fault,
        long sinceMillis,
        String release,
        String deployedBy,
        String instance,
        boolean deploying,
        Drift drift,
        long driftSinceMillis) {
    /**
     * The maximum length of a value that is read from the metadata. It is limited because anybody who may register the service can write
     * arbitrary metadata.
     */
    private static final int MAX_VALUE_CHARS = 400;

    private static final String MANIFEST = "manifest";
    private static final String WANTED = "wanted";
    private static final String PHASE = "phase";
    private static final String FAULT = "fault";
    private static final String SINCE = "since";
    private static final String RELEASE = "release";
    private static final String DEPLOYED_BY = "deployed-by";
    private static final String INSTANCE = "instance";
    private static final String DEPLOYING = "deploying";
    private static final String DRIFT = "drift";
    private static final String DRIFT_SINCE = "drift-since";

    /**
     * Why a unit that should be running does not work. The keeper determines the fault, because only the keeper knows the limits in the
     * manifest.
     */
    public enum Fault {
        NONE,
        /** The unit has used up its restart budget. */
        GAVE_UP,
        /** The unit exits again and again. */
        CRASH_LOOP,
        /** The unit has not been ready for too long. An unknown fault, written by a later release, is also read as this one. */
        NOT_READY,
        /** The keeper does not supervise the unit, because its manifest is invalid or missing. */
        INVALID
    }

    /** Which file of a unit differs from what its process runs with, so that the next start would change the unit. */
    public enum Drift {
        NONE,
        /** The manifest differs. An unknown kind of drift, written by a later release, is also read as this one. */
        MANIFEST,
        VARIABLES
    }

    /** Reads the metadata. A malformed value never makes the unit look healthy. */
    public static UnitReport of(Map<String, String> metadata) {
        return new UnitReport(
                text(metadata, MANIFEST),
                !text(metadata, WANTED).equals("false"),
                text(metadata, PHASE),
                constant(text(metadata, FAULT), Fault.NONE, Fault.NOT_READY),
                number(text(metadata, SINCE)),
                text(metadata, RELEASE),
                text(metadata, DEPLOYED_BY),
                text(metadata, INSTANCE),
                text(metadata, DEPLOYING).equals("true"),
                constant(text(metadata, DRIFT), Drift.NONE, Drift.MANIFEST),
                number(text(metadata, DRIFT_SINCE)));
    }

    /** Returns the metadata, without the entries that have their usual value. */
    public Map<String, String> toMetadata() {
        Map<String, String> metadata = new TreeMap<>();
        metadata.put(MANIFEST, manifest);
        metadata.put(WANTED, wanted ? "" : "false");
        metadata.put(PHASE, phase);
        metadata.put(FAULT, fault == Fault.NONE ? "" : word(fault));
        metadata.put(SINCE, Long.toString(sinceMillis));
        metadata.put(RELEASE, release);
        metadata.put(DEPLOYED_BY, deployedBy);
        metadata.put(INSTANCE, instance);
        metadata.put(DEPLOYING, deploying ? "true" : "");
        if (drift != Drift.NONE) {
            metadata.put(DRIFT, word(drift));
            metadata.put(DRIFT_SINCE, Long.toString(driftSinceMillis));
        }
        metadata.values().removeIf(String::isEmpty);
        return metadata;
    }

    private static String text(Map<String, String> metadata, String key) {
        String value = metadata.getOrDefault(key, "");
        return value.length() <= MAX_VALUE_CHARS ? value : value.substring(0, MAX_VALUE_CHARS);
    }

    private static long number(String text) {
        try {
            return Math.max(0, Long.parseLong(text.isEmpty() ? "0" : text));
        } catch (NumberFormatException malformed) {
            return 0;
        }
    }

    private static <E extends Enum<E>> E constant(String text, E absent, E unknown) {
        if (text.isEmpty()) {
            return absent;
        }
        for (E each : absent.getDeclaringClass().getEnumConstants()) {
            if (word(each).equals(text)) {
                return each;
            }
        }
        return unknown;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
