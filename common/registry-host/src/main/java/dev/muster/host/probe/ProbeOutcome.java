// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import dev.muster.config.check.CheckProblem;

/** How a probe has ended. Immutable. */
public sealed interface ProbeOutcome {
    ProbeOutcome PASSED = new Passed();

    /** The target is healthy. */
    record Passed() implements ProbeOutcome {}

    /** The check has not passed. */
    record Failed(CheckProblem problem) implements ProbeOutcome {}

    /** The checker itself has failed, which says nothing about the target. */
    record Unknown(String reason) implements ProbeOutcome {}
}
