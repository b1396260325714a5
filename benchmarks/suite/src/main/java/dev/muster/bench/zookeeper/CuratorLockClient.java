// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.LockClient;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.utils.ZKPaths;

/**
 * Curator's {@link InterProcessMutex}, one for each contender. The token is the sequence number of the holder's node, which costs no
 * request.
 */
final class CuratorLockClient implements LockClient {
    private static final int RETRY_MILLIS = 100;

    private final CuratorFramework client;

    CuratorLockClient(int port) {
        client = CuratorFrameworkFactory.builder()
                .connectString("127.0.0.1:" + port)
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(RETRY_MILLIS))
                .build();
        client.start();
    }

    @Override
    public Contender contender(String lock) {
        Mutex mutex = new Mutex(client, "/locks/" + lock);
        return () -> {
            mutex.acquire();
            return new Grant(mutex.sequenceNumber(), mutex::release);
        };
    }

    @Override
    public void close() {
        client.close();
    }

    /** Only a subclass can read the path of the holder's node. */
    private static final class Mutex extends InterProcessMutex {
        Mutex(CuratorFramework client, String path) {
            super(client, path);
        }

        long sequenceNumber() {
            return Long.parseLong(ZKPaths.extractSequentialSuffix(getLockPath()));
        }
    }
}
