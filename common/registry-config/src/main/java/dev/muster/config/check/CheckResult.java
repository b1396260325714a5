// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import dev.muster.reserved.ReservedNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The result that checkers have recorded for an instance. An instance whose check passes has no result. Immutable.
 *
 * @param problem why the check does not pass
 * @param seenBy the checker that has found the problem
 * @param confirmedBy a second checker whose probes fail, too; empty if none
 * @param reachedBy a second checker whose probes pass; empty if none
 * @param waits whether the instance stays up for now, because the checker suspects a partition of its own network
 */
public record CheckResult(CheckProblem problem, String seenBy, String confirmedBy, String reachedBy, boolean waits) {
    /** The metadata key whose value is the result as JSON. */
    public static final String METADATA_KEY = ReservedNames.CHECK_RESULT;

    /** The room that this entry needs in the metadata, with its key. */
    public static final int MAX_BYTES = 256;

    private static final Pattern VALUE = Pattern.compile("[\\w .-]{0,64}");

    /** Returns the result of one checker. */
    public static CheckResult of(CheckProblem problem, String seenBy) {
        return new CheckResult(problem, seenBy, "", "", false);
    }

    /** Returns the result in the metadata of an instance; nothing if there is none, or none in the form that checkers write. */
    public static Optional<CheckResult> in(Map<String, String> metadata) {
        return Optional.ofNullable(metadata.get(METADATA_KEY))
                .flatMap(FlatJson::read)
                .map(fields -> new CheckResult(
                        new CheckProblem(value(fields, "problem")),
                        value(fields, "seen-by"),
                        value(fields, "confirmed-by"),
                        value(fields, "reached-by"),
                        value(fields, "waits").equals("true")))
                .filter(result -> !result.problem.text().isEmpty() && !result.seenBy.isEmpty());
    }

    private static String value(Map<String, String> fields, String key) {
        String value = fields.getOrDefault(key, "");
        return VALUE.matcher(value).matches() ? value : "";
    }

    /** Returns a copy with a second checker that agrees. */
    public CheckResult confirmed(String checker) {
        return new CheckResult(problem, seenBy, checker, "", false);
    }

    /** Returns a copy with a second checker that reaches the target. */
    public CheckResult overruled(String checker) {
        return new CheckResult(problem, seenBy, "", checker, false);
    }

    /**
     * Returns a copy with {@code waits} set: the instance stays up for now, because the checker suspects a partition of its own network.
     */
    public CheckResult waiting() {
        return new CheckResult(problem, seenBy, "", "", true);
    }

    /**
     * Returns a copy with {@code waits} cleared. It describes an instance whose check no checker runs any more, so that no checker would
     * end the wait.
     */
    public CheckResult withoutWait() {
        return new CheckResult(problem, seenBy, confirmedBy, reachedBy, false);
    }

    /** Returns the value of the metadata entry. */
    public String toJson() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("problem", problem.text());
        fields.put("seen-by", seenBy);
        fields.put("confirmed-by", confirmedBy);
        fields.put("reached-by", reachedBy);
        fields.put("waits", waits ? "true" : "");
        fields.values().removeIf(String::isEmpty);
        return FlatJson.write(fields);
    }

    /** Returns, for example, "timeout, seen by alpha and beta". */
    public String text() {
        return problem + ", seen by " + seenBy
                + (confirmedBy.isEmpty() ? "" : " and " + confirmedBy)
                + (reachedBy.isEmpty() ? "" : ", but " + reachedBy + " reaches it")
                + (waits ? ", waiting" : "");
    }

    /** Returns, for example, "its check fails (timeout, seen by alpha and beta)". */
    public String sentence() {
        String state = problem.isNotRun() ? "does not run" : reachedBy.isEmpty() ? "fails" : "fails for one checker";
        return "its check " + state + " (" + text() + ")"
                + (waits
                        ? ": most hosts of that checker fell silent together, which may be a fault of its network,"
                                + " so the status stays for up to 60 s"
                        : "");
    }
}
