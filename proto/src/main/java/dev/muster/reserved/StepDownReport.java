// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The report of a leader that has stepped down. It is stored as a node report event, which has only a text, so programs have to parse
 * that text. The web console does so too, and the format must not change. Immutable.
 *
 * @param term the term that the node has led
 * @param reason a few fixed words, such as "low disk space"
 * @param fault describes the fault; empty for an orderly change, such as a shutdown
 */
public record StepDownReport(long term, String reason, String fault) {
    private static final Pattern TEXT =
            Pattern.compile("(?:LEADER_YIELDS: )?stepped down in term (\\d{1,18}) \\(([^)]+)\\)(?:: (.*))?");

    /** Parses the text of a node report. Empty if it is not about a leader that stepped down. */
    public static Optional<StepDownReport> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new StepDownReport(
                        Long.parseLong(parts.group(1)),
                        parts.group(2),
                        Optional.ofNullable(parts.group(3)).orElse("")))
                : Optional.empty();
    }

    public String text() {
        String summary = "stepped down in term " + term + " (" + reason + ")";
        return fault.isEmpty() ? summary : "LEADER_YIELDS: " + summary + ": " + fault;
    }
}
