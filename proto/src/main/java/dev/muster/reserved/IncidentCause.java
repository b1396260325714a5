// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed {@code cause} text of an event that a keeper has appended to the event log. Immutable.
 *
 * @param text the human-readable part
 * @param incident the id of the incident in the keeper's journal; empty in an event of another program
 */
public record IncidentCause(String text, Optional<String> incident) {
    /** Matches the suffix by which a keeper recognises its own events: the time, the incident id, and the position in its journal. */
    private static final Pattern MARK = Pattern.compile(" \\[\\S+Z (\\S+) \\S+#\\d+]$");

    /**
     * Parses the cause of an event. The resulting text has neither the {@link IncidentFields} nor the suffix that identifies the
     * incident.
     */
    public static IncidentCause parse(String whole) {
        String cause = IncidentFields.removeFrom(whole);
        Matcher mark = MARK.matcher(cause);
        return mark.find()
                ? new IncidentCause(cause.substring(0, mark.start()), Optional.of(mark.group(1)))
                : new IncidentCause(cause, Optional.empty());
    }
}
