// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.muster.config.check.CheckProblem;
import java.util.OptionalInt;

/** How a probe has ended. Immutable. */
public sealed interface ProbeOutcome {
    ProbeOutcome PASSED = new Passed(OptionalInt.empty());

    /** The target is healthy. If it has answered with a redirect, which only a keeper accepts, {@code redirect} has the 3xx status. */
    record Passed(OptionalInt redirect) implements ProbeOutcome {}

    /** The check has not passed. {@code detail} is for the log: one short line of ASCII, which may quote the target, or an empty string. */
    record Failed(CheckProblem problem, String detail) implements ProbeOutcome {
        private static final int MAX_DETAIL_CHARS = 300;

        public Failed {
            detail = CharMatcher.inRange(' ', '~')
                    .negate()
                    .replaceFrom(Ascii.truncate(detail.trim(), MAX_DETAIL_CHARS, "..."), '?');
        }

        public Failed(CheckProblem problem) {
            this(problem, "");
        }
    }

    /** The checker itself has failed, which says nothing about the target. */
    record Unknown(String reason) implements ProbeOutcome {}
}
