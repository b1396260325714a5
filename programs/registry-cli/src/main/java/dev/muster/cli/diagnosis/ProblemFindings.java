// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.doctor.Finding;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin;
import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Problems;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Converts the open problems of {@code muster problems} to findings. Only a critical problem changes the doctor's exit code, because
 * scripts rely on that code. Stateless.
 */
final class ProblemFindings {
    private static final String SUBJECT = "problems";

    /**
     * The kinds of problems that are skipped here. The doctor has its own checks for them, which give more detail.
     */
    private static final Set<String> EXAMINED = Set.of(
            "node-unreachable",
            "node-not-serving",
            "node-warning",
            "writes-fail",
            "quota",
            "backup",
            "credential-expires");

    private ProblemFindings() {}

    /** Reads the open problems from any node, even one without a majority, and converts them to findings. */
    static List<Finding> of(MusterClient client) {
        try {
            return of(client.health().problems(Consistency.LOCAL));
        } catch (MusterException e) {
            return List.of(Finding.note(
                    SUBJECT,
                    "units, hosts and services were not examined: " + e.detail(),
                    "run 'muster problems' after correcting that"));
        }
    }

    private static List<Finding> of(Problems problems) {
        List<Finding> findings = new ArrayList<>();
        for (Problem problem : problems.entries()) {
            if (!EXAMINED.contains(problem.kind())) {
                findings.add(
                        problem.severity() == HealthAdmin.Severity.CRITICAL
                                ? Finding.problem(problem.kind(), problem.text(), problem.remedy())
                                : Finding.note(problem.kind(), problem.text(), problem.remedy()));
            }
        }
        if (problems.omitted() > 0) {
            findings.add(Finding.note(
                    SUBJECT, problems.omitted() + " further problems are not named", "correct the named ones first"));
        }
        if (problems.partial()) {
            findings.add(Finding.note(
                    SUBJECT,
                    "only the units and services that you may read were examined",
                    "run this with the credentials of a reader"));
        }
        return findings;
    }
}
