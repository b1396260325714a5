// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.net.URI;
import java.time.Duration;

/** One process that runs health checks, and reports their results to its cluster. */
public interface Checker extends AutoCloseable {
    /** The time between two probes of a check. */
    Duration EVERY = Duration.ofSeconds(10);

    /** The time after which a probe fails. */
    Duration TIMEOUT = Duration.ofSeconds(2);

    /** An instance with a check by HTTP. */
    record Checked(String service, String id, URI url) {}

    /** The process. */
    Node process();

    /** The number of instances whose check passes, as the cluster lists them. */
    long passing() throws Exception;

    /** A number that each change of an instance or of a result in the cluster increases. */
    long revision() throws Exception;

    /** Stops the process. */
    @Override
    void close();
}
