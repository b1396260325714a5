// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A command that changes one service on its hosts. {@link ServiceOperator} validates it. Immutable. */
public sealed interface ServiceCommand {
    /**
     * Deploys a file or a directory.
     *
     * @param secrets the file with the secrets, or {@code -} for the standard input; empty to keep those of the hosts
     * @param verify the command that checks each host
     * @param label the name for the release; empty for one from the artifact
     */
    record Deploy(
            String artifact,
            List<String> keyspaces,
            Optional<String> secrets,
            Optional<String> verify,
            Duration verifyTimeout,
            String label)
            implements ServiceCommand {}

    /** Returns to a release; to the previous one if none is named. */
    record Rollback(Optional<String> release) implements ServiceCommand {}

    record Restart() implements ServiceCommand {}

    record Undeploy(Data data) implements ServiceCommand {}

    /** What {@link Undeploy} does with the home directory of the service. */
    enum Data {
        /** Deletes it, and asks first unless it is empty. */
        ASK,
        DELETE,
        KEEP
    }
}
