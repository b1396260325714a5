// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.core.Rejection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Warns of misspelt fields in accepted registrations. Clients repeat their registrations, so each warning appears once.
 * Thread-safe.
 *
 * <p>A field counts as misspelt only if the right one is missing. The warning appears once for each service.
 */
final class SpellingWarnings {
    static final int MAX_WARNINGS = 1_000;

    private final Set<String> logged = new HashSet<>();
    private final Consumer<String> log;

    SpellingWarnings(Consumer<String> log) {
        this.log = log;
    }

    synchronized void warn(String service, String misspelling) {
        String warning = "Consul registration of " + Rejection.quote(service) + ": " + misspelling;
        if (logged.size() < MAX_WARNINGS && logged.add(warning)) {
            log.accept(warning + (logged.size() == MAX_WARNINGS ? "; further misspellings are not logged" : ""));
        }
    }
}
