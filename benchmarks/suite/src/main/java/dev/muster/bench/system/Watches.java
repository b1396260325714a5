// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

/**
 * Opens watches for one service. They use the protocol of the system without its client library, so that the costs on
 * the client side are similar for all systems.
 */
public interface Watches {
    /** Receives changes. Calls for one watcher are sequential; calls for different watchers can be concurrent. */
    interface Listener {
        /**
         * Called when a watcher received a change.
         *
         * @param watcher the number of the watcher, from 0
         * @param id the id of the changed instance
         * @param revision the revision of the change in the system; may be 0 for a removal
         */
        void changed(int watcher, String id, long revision);
    }

    /** Whether one connection can have several watchers. */
    boolean sharesConnections();

    /**
     * Opens connections with {@code each} watchers each. Returns when all watches are active. They end when the result
     * is closed.
     */
    AutoCloseable watch(String service, int connections, int each, Listener listener) throws Exception;
}
