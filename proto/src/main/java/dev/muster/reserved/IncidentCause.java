// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cause of an event that a keeper has appended. Immutable.
 *
 * @param text the part for people
 * @param incident the id of the incident in the keeper's journal; empty in an event of another program
 */
public record IncidentCause(String text, Optional<String> incident) {
    /** By this mark a keeper recognises its events: time, id, and position in the journal. */
    private static final Pattern MARK = Pattern.compile(" \\[\\S+Z (\\S+) \\S+#\\d+]$");

    /** Separates the text from the {@link IncidentFields} and the keeper's mark. */
    public static IncidentCause parse(String whole) {
        String cause = IncidentFields.removeFrom(whole);
        Matcher mark = MARK.matcher(cause);
        return mark.find()
                ? new IncidentCause(cause.substring(0, mark.start()), Optional.of(mark.group(1)))
                : new IncidentCause(cause, Optional.empty());
    }
}
