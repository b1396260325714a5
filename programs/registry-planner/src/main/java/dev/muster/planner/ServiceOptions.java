// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Optional;

/**
 * The options of a command for one service. Immutable.
 *
 * @param secrets the digest of the secrets that the command brings, which is empty for no variables. It is never printed
 * @param verifies whether a command checks each host after its change
 * @param keepsData whether {@code undeploy} leaves the home directory of the service
 * @param isConfirmed whether {@code undeploy} may delete that directory without asking
 */
record ServiceOptions(Optional<String> secrets, boolean verifies, boolean keepsData, boolean isConfirmed) {
    static ServiceOptions of(Facts facts) {
        return new ServiceOptions(
                facts.has("secrets") ? Optional.of(facts.text("secrets")) : Optional.empty(),
                facts.has("verify"),
                facts.has("keep-data"),
                facts.has("yes"));
    }
}
