// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.notify;

import com.google.common.hash.Hashing;
import com.google.gson.Gson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The record of the problems that notifiers have announced. Notifiers share it as JSON of limited size, so it refers to
 * problems and causes by short digests. Immutable.
 *
 * @param open the incidents whose start was announced, and whose end was not
 * @param ended when the last incident of a cause has ended, in epoch milliseconds, if that is recent
 */
record AnnouncedProblems(List<Incident> open, Map<String, Long> ended) {
    static final AnnouncedProblems NOTHING = new AnnouncedProblems(List.of(), Map.of());

    private static final Gson JSON = new Gson();

    /**
     * The announced problems with one cause and one severity.
     *
     * @param summary names it in the message about its end
     * @param problems the digests of their ids; a problem stays in its incident when its cause changes
     * @param announcedMillis the time of the last message about it
     * @param isRepeated whether the same cause has had an incident shortly before
     */
    record Incident(
            String cause,
            boolean isCritical,
            String summary,
            Set<String> problems,
            long announcedMillis,
            boolean isRepeated) {
        Incident {
            Objects.requireNonNull(cause);
            Objects.requireNonNull(summary);
            problems = Set.copyOf(problems);
        }
    }

    AnnouncedProblems {
        open = List.copyOf(open);
        ended = Map.copyOf(ended);
    }

    /**
     * Parses the JSON that notifiers share. Malformed JSON counts as an empty record, so the open problems are
     * announced again.
     */
    static AnnouncedProblems parse(String json) {
        try {
            AnnouncedProblems parsed = JSON.fromJson(json, AnnouncedProblems.class);
            return parsed == null ? NOTHING : parsed;
        } catch (RuntimeException malformed) {
            // Gson reports a missing field as the exception of the constructor, wrapped in a plain RuntimeException.
            return NOTHING;
        }
    }

    String toJson() {
        return JSON.toJson(this);
    }

    static String digest(String name) {
        return Long.toHexString(Hashing.farmHashFingerprint64()
                .hashString(name, StandardCharsets.UTF_8)
                .asLong());
    }
}
