// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds what retains the memory in the heap dump of an archived incident. */
@FunctionalInterface
public interface DumpAnalysis {
    /** The text and the fields of the incident that names what retains the memory, or says why that is unknown. */
    record Report(String text, Map<String, String> fields) {}

    /**
     * Analyses the heap dump of a bundle. The result is empty if the bundle has no dump.
     *
     * @param user the user of the unit; empty for that of the keeper
     */
    CompletableFuture<Optional<Report>> analyse(String bundle, Optional<String> user);
}
