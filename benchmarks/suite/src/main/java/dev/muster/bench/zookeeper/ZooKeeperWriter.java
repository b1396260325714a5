// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.RetryingWriter;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Writes with the client of ZooKeeper, which connects to another node by itself. Repeats writes after a lost
 * connection.
 */
final class ZooKeeperWriter implements RetryingWriter {
    private static final int ANY_VERSION = -1;

    private final ZooKeeper keeper;
    private final String path;

    /** Creates clients that know all these nodes. */
    record Factory(List<Integer> ports) implements RetryingWriter.Factory {
        @Override
        public RetryingWriter create(String id) throws Exception {
            return new ZooKeeperWriter(ZooKeeperCluster.connect(ports), id);
        }
    }

    private ZooKeeperWriter(ZooKeeper keeper, String id) throws KeeperException, InterruptedException {
        this.keeper = keeper;
        this.path = "/gap-" + id;
        keeper.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        while (true) {
            try {
                keeper.setData(path, payload, ANY_VERSION);
                return;
            } catch (KeeperException.ConnectionLossException e) {
                // The client connects to another node.
            } catch (KeeperException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void close() {
        try {
            keeper.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
