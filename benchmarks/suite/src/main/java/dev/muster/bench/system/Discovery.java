// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What channels of gRPC do to find the instances of services. As for {@link Watches}, no client library takes part. */
public interface Discovery extends AutoCloseable {
    /** How channels follow services. */
    enum Protocol {
        /** With the name resolver of the system. */
        OWN,
        XDS
    }

    /**
     * Opens connections to the current leader that follow all of these services. Returns when each has the first lists.
     *
     * @param listener hears of a change with the id of the instance that {@link #change} has changed
     */
    AutoCloseable follow(Protocol protocol, List<String> services, int connections, Watches.Listener listener)
            throws Exception;

    /** Changes an instance so that all channels need its new data. */
    CompletableFuture<?> change(String service, String id);

    @Override
    void close();
}
