// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import java.util.Optional;

/**
 * Checks, without contacting the registry, whether a registry of this release would accept an instance. If the instance has a health
 * check, its metadata must also have room for the check's result. Stateless.
 */
public final class InstanceValidator {
    private static final Validation RULES = Validation.forFeatureLevel(Limits.FEATURE_LEVEL);
    private static final String LARGEST_RESULT = "x".repeat(CheckResult.MAX_BYTES - CheckResult.METADATA_KEY.length());

    private InstanceValidator() {}

    /**
     * Returns a message for the first problem. It begins with the name of the invalid field, such as {@code id},
     * {@code endpoints[0].host} or {@code metadata}.
     */
    public static Optional<String> problem(ServiceInstance instance) {
        Optional<String> problem = refusal(instance);
        if (problem.isPresent() || !instance.metadata().containsKey(Check.METADATA_KEY)) {
            return problem;
        }
        return refusal(instance.metadata(CheckResult.METADATA_KEY, LARGEST_RESULT))
                .map(text -> text + "; this counts the check, and one entry of " + CheckResult.MAX_BYTES
                        + " bytes for its result");
    }

    /** Throws an IllegalArgumentException with the first {@link #problem}. */
    public static void require(ServiceInstance instance) {
        Optional<String> problem = problem(instance);
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
    }

    private static Optional<String> refusal(ServiceInstance instance) {
        Instance.Builder message = Instance.newBuilder()
                .setZone(instance.zone())
                .setVersion(instance.version())
                .putAllMetadata(instance.metadata());
        message.getKeyBuilder()
                .setNamespace(instance.namespace())
                .setService(instance.service())
                .setId(instance.id());
        for (Endpoint endpoint : instance.endpoints()) {
            message.addEndpointsBuilder()
                    .setName(endpoint.name())
                    .setProtocol(endpoint.protocol())
                    .setHost(endpoint.host())
                    .setPort(endpoint.port());
        }
        try {
            RULES.register(RegisterRequest.newBuilder().setInstance(message).build());
            return Optional.empty();
        } catch (Rejection e) {
            return Optional.of(e.error().getMessage().replaceFirst("^instance\\.(key\\.)?", ""));
        }
    }
}
