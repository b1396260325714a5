// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.diagnostics;

/**
 * One file of a bundle, present or missing. Immutable.
 *
 * @param file the file name
 * @param outcome whether the file is complete
 * @param bytes the size of the file
 * @param millis the duration of the collection
 * @param reason the reason why the file is incomplete or missing; otherwise empty
 */
public record BundlePart(String file, Outcome outcome, long bytes, long millis, String reason) {
    /** The outcome of collecting a part. */
    public enum Outcome {
        /** The file is complete. */
        KEPT,
        /** The file is truncated. */
        CUT,
        /** The file is missing. */
        MISSING
    }
}
