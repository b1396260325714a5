// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.bridge.RunningCheckers;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.name.ServiceName;
import dev.muster.core.validation.Validation;
import dev.muster.v1.Instance;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import java.util.Optional;

/**
 * Builds the register request for a Consul service without a TTL check. Its instance has no lease, and checkers set its status.
 * Stateless.
 *
 * <p>A new check is refused if no checker would run it, because the application would start and never get a call. An instance that fails
 * is not removed by default, because Spring does not register again.
 *
 * <p>An instance gets the status STARTING, until its check passes, in these cases: it is new, its maintenance has ended, it is registered
 * again with another check or address, or it is registered again while it is down. Its metadata has to leave 256 bytes for the result of
 * the check.
 */
final class ProbedRegistration {
    private static final String LONGEST_RESULT = "x".repeat(CheckResult.MAX_BYTES - CheckResult.METADATA_KEY.length());

    private ProbedRegistration() {}

    /**
     * Returns the request; empty if the instance is already registered with the same data.
     *
     * @throws Rejection if the check is new and no checker would run it, or if the metadata has no room for a result
     */
    static Optional<RegisterRequest> of(PostedService posted, Optional<AgentInstance> before, RegistryState state) {
        Instance.Builder next = posted.with(posted.firstStatus(), posted.entry()).toBuilder();
        Validation.forFeatureLevel(state.featureLevel())
                .register(request(next.clone().putMetadata(CheckResult.METADATA_KEY, LONGEST_RESULT)));
        Optional<Instance> same = before.map(known -> known.record().withoutMaintenance())
                .filter(known -> hasSameCheck(known, next.build()));
        if (same.isEmpty()) {
            requireChecker(state, posted.name().service());
            if (before.filter(AgentInstance::isInMaintenance).isPresent()) {
                next.setStatus(Status.STATUS_DRAINING);
            }
            return Optional.of(request(next));
        }
        Instance current = same.get();
        if (current.getStatus() == Status.STATUS_DOWN) {
            // An instance that registers again while it is down is probably a new process. It becomes a new
            // incarnation, so that it is not removed for the failed checks of the former process.
            return Optional.of(request(next.setStatus(Status.STATUS_STARTING)));
        }
        next.setStatus(current.getStatus());
        if (current.containsMetadata(CheckResult.METADATA_KEY)) {
            next.putMetadata(CheckResult.METADATA_KEY, current.getMetadataOrThrow(CheckResult.METADATA_KEY));
        }
        return next.getWeight() == current.getWeight() && next.getMetadataMap().equals(current.getMetadataMap())
                ? Optional.empty()
                : Optional.of(request(next));
    }

    private static boolean hasSameCheck(Instance current, Instance posted) {
        return current.getLease() == 0
                && current.getKey().equals(posted.getKey())
                && current.getEndpointsList().equals(posted.getEndpointsList())
                && current.getMetadataOrDefault(Check.METADATA_KEY, "")
                        .equals(posted.getMetadataOrThrow(Check.METADATA_KEY));
    }

    private static void requireChecker(RegistryState state, ServiceName service) {
        if (!new RunningCheckers(state).cover(CheckerNames.DEFAULT_GROUP, service)) {
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    "no checker of the group " + CheckerNames.DEFAULT_GROUP + " runs the checks of " + service
                            + "; start 'muster checker', or " + PostedCheck.USE_TTL);
        }
    }

    private static RegisterRequest request(Instance.Builder instance) {
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }
}
