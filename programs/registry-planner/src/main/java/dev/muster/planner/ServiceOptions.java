// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Optional;

/**
 * The options of a command for one service. Immutable.
 *
 * @param program the one that the operator has called, for advice in messages
 * @param secrets the digest of the secrets that the command brings, which is empty for no variables. It is never printed
 * @param verifies whether a command checks each host after its change
 * @param keepsData whether {@code undeploy} leaves the home directory of the service
 * @param isConfirmed whether {@code undeploy} may delete that directory without asking
 */
record ServiceOptions(
        String program, Optional<String> secrets, boolean verifies, boolean keepsData, boolean isConfirmed) {
    static ServiceOptions of(Facts facts) {
        return new ServiceOptions(
                facts.find("program").orElse("hosts.sh"),
                facts.has("secrets") ? Optional.of(facts.text("secrets")) : Optional.empty(),
                facts.has("verify"),
                facts.has("keep-data"),
                facts.has("yes"));
    }
}
