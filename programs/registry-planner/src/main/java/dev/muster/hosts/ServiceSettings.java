// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The options of a command for one service. Immutable.
 *
 * @param label the name for the release; empty for one from the artifact
 */
record ServiceSettings(
        Optional<Secrets> secrets, Optional<Verification> verification, String label, ServiceCommand.Data data) {
    static final ServiceSettings NONE =
            new ServiceSettings(Optional.empty(), Optional.empty(), "", ServiceCommand.Data.ASK);

    /** Returns what the planner needs to know. That contains no secret. */
    List<String> facts() {
        List<String> facts = new ArrayList<>();
        secrets.ifPresent(given -> facts.add("secrets " + given.digest()));
        verification.ifPresent(command -> facts.add("verify"));
        if (data != ServiceCommand.Data.ASK) {
            facts.add(data == ServiceCommand.Data.KEEP ? "keep-data" : "yes");
        }
        return facts;
    }
}
