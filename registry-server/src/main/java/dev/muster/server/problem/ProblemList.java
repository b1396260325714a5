// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.problem;

import dev.muster.core.Limits;
import dev.muster.v1.ListProblemsResponse;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Joins, orders and bounds problems. Pure functions. */
public final class ProblemList {
    static final int MAX_LISTED = 1_000;

    /** The problems of nodes and hosts come first, because they explain the others. */
    private static final Comparator<Problem> WORST_FIRST = Comparator.comparingInt(Problem::getSeverityValue)
            .thenComparing(problem -> problem.getNode().isEmpty())
            .thenComparing(problem -> problem.getKind() != ProblemKind.PROBLEM_KIND_HOST_LOST)
            .thenComparingLong(Problem::getSinceMillis)
            .thenComparing(Problem::getId);

    private ProblemList() {}

    /** Returns a builder with the fields that every problem has, except for the start time, the text and the remedy. */
    public static Problem.Builder problem(String id, ProblemKind kind, Severity severity, String cause) {
        return Problem.newBuilder()
                .setId(id)
                .setKind(kind)
                .setSeverity(severity)
                .setCause(cause);
    }

    /**
     * Returns the problems without duplicate ids, the worst first. If several nodes report the same id, it keeps the most severe
     * report, and among those the oldest.
     */
    public static List<Problem> join(Collection<Problem> problems) {
        Map<String, Problem> byId = new HashMap<>();
        problems.forEach(problem -> byId.merge(
                problem.getId(), problem, (one, other) -> WORST_FIRST.compare(one, other) <= 0 ? one : other));
        return byId.values().stream().sorted(WORST_FIRST).toList();
    }

    /** Returns a response with as many of the worst problems as fit into it, and with the total number of problems of each severity. */
    public static ListProblemsResponse.Builder answer(Collection<Problem> problems) {
        ListProblemsResponse.Builder answer = ListProblemsResponse.newBuilder();
        int bytes = 0;
        for (Problem problem : join(problems)) {
            switch (problem.getSeverity()) {
                case SEVERITY_WARNING -> answer.setWarnings(answer.getWarnings() + 1);
                case SEVERITY_NOTE -> answer.setNotes(answer.getNotes() + 1);
                case SEVERITY_CRITICAL, SEVERITY_UNSPECIFIED, UNRECOGNIZED ->
                    answer.setCritical(answer.getCritical() + 1);
            }
            if (answer.getProblemsCount() < MAX_LISTED && bytes < Limits.MAX_FRAME_BYTES) {
                answer.addProblems(problem);
                bytes += problem.getSerializedSize();
            }
        }
        return answer;
    }
}
