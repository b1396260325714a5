// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The values of the field {@code do}, which names the command of a request. */
enum Verb {
    PS,
    START,
    STOP,
    RESTART,
    PAUSE,
    RESUME,
    RESET_MEMORY,
    RELOAD,
    LOG,
    FAILED_LOG,
    INCIDENTS,
    INCIDENT,
    APPLY,
    REPLACE,
    HISTORY,
    ROLLBACK,
    PROGRESS,
    CANCEL,
    SHUTDOWN;

    /**
     * The prefix of the error message for an unknown command. Clients have to match this prefix, because keepers of existing releases
     * mark that error in no other way.
     */
    static final String UNKNOWN_PREFIX = "do: ";

    /** Returns the verb with this text, or throws a {@link RefusalException}. */
    static Verb of(String text) {
        for (Verb verb : values()) {
            if (verb.text().equals(text)) {
                return verb;
            }
        }
        throw new RefusalException(UNKNOWN_PREFIX + text + " (expected: "
                + Arrays.stream(values()).map(Verb::text).collect(Collectors.joining(", ")) + ")");
    }

    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Begins the JSON of a request. */
    FieldWriter writer() {
        return new FieldWriter().text(Field.DO, text());
    }
}
