// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.v1.Instance;
import java.util.Optional;

/** The type and the output of an instance's health check, as responses to Consul clients show them. Stateless. */
public final class CheckTexts {
    private CheckTexts() {}

    /** Returns the kind of the check that checkers run; empty if the instance has none, or a faulty one. */
    public static Optional<String> type(Instance instance) {
        try {
            return declaration(instance).map(json -> Check.parse(json).kind().key());
        } catch (InvalidCheckException faulty) {
            return Optional.empty();
        }
    }

    /** Returns why the health check that checkers run for the instance does not pass; an empty text if they have recorded no problem. */
    public static String output(Instance instance) {
        return declaration(instance)
                .flatMap(json -> CheckResult.in(instance.getMetadataMap()))
                .map(CheckResult::text)
                .orElse("");
    }

    private static Optional<String> declaration(Instance instance) {
        return Optional.ofNullable(instance.getMetadataMap().get(Check.METADATA_KEY))
                .filter(json -> instance.getLease() == 0);
    }
}
