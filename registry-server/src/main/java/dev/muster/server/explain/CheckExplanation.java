// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.bridge.RunningCheckers;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.core.name.InstanceName;
import dev.muster.server.check.CheckState;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Explanation;
import dev.muster.v1.Instance;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/** Adds to an explanation what is known of the health check of its instance. Immutable. */
record CheckExplanation(RunningCheckers checkers) {
    Explanation addTo(Explanation explanation) {
        Instance instance = explanation.getInstance();
        String declaration = instance.getMetadataMap().get(Check.METADATA_KEY);
        if (declaration == null) {
            return explanation;
        }
        StringJoiner text = new StringJoiner("; ").add(explanation.getExplanation());
        Optional<CheckResult> result = CheckResult.in(instance.getMetadataMap());
        String group = Check.groupOf(declaration);
        Explanation.Builder extended = explanation.toBuilder();
        if (!explanation.getRegistered()) {
            result.ifPresent(last -> text.add(
                    "the last result of its check was: " + last.withoutWait().text()));
        } else if (instance.getLease() != 0) {
            text.add("nobody runs its check, because it has a lease");
        } else {
            boolean isRun =
                    checkers.cover(group, InstanceName.of(instance.getKey()).service());
            fault(declaration, instance)
                    .or(() -> result.map(found -> ofValidCheck(isRun ? found : found.withoutWait())))
                    .ifPresent(text::add);
            CheckState state =
                    isRun || instance.getOverrides().getMaintenance() ? CheckState.of(instance) : CheckState.UNATTENDED;
            extended.setCheckState(state.name().toLowerCase(Locale.ROOT));
            if (!isRun) {
                text.add("no checker of the group " + group + " runs its check, so its status stays as it is");
            }
        }
        return extended.setExplanation(text.toString()).build();
    }

    private static String ofValidCheck(CheckResult result) {
        return result.problem().equals(CheckProblem.INVALID)
                ? result.sentence() + ", because the checker " + result.seenBy()
                        + " does not know a key of it: upgrade that checker"
                : result.sentence();
    }

    /**
     * Returns why the declaration of a check is invalid; empty if it is valid. The node parses the declaration itself, because
     * the result that a checker reports says only that the check is invalid, and not why.
     */
    private static Optional<String> fault(String declaration, Instance instance) {
        try {
            var _ = Check.parse(declaration)
                    .requireEndpoint(instance.getEndpointsList().stream()
                            .map(Endpoint::getName)
                            .toList());
            return Optional.empty();
        } catch (InvalidCheckException e) {
            return Optional.of("its check is invalid: " + e.getMessage());
        }
    }
}
