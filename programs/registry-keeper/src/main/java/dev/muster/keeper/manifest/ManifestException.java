// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.document.ProblemCollector;
import java.util.List;

/** A manifest is invalid. The message contains one line for each problem. */
public final class ManifestException extends Exception {
    private static final long serialVersionUID = 1L;

    ManifestException(List<String> problems) {
        super(String.join("\n", problems));
    }

    static void throwIfAny(ProblemCollector problems) throws ManifestException {
        if (problems.count() > 0) {
            throw new ManifestException(problems.lines());
        }
    }
}
