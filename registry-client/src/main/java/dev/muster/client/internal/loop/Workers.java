// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The workers of a loop that have not ended. Thread-safe. */
final class Workers {
    private final Set<ThreadWorker> workers = ConcurrentHashMap.newKeySet();

    ThreadWorker add(ThreadWorker worker) {
        workers.removeIf(ThreadWorker::hasEnded);
        workers.add(worker);
        return worker;
    }

    /** Retries starting the worker threads that have failed to start. Needed after a restart of the loop, which drops the retry timers. */
    void startWaiting() {
        workers.forEach(ThreadWorker::startIfNeeded);
    }

    /** Returns the latest thread of each worker. */
    List<Thread> threads() {
        return workers.stream().flatMap(worker -> worker.thread().stream()).toList();
    }
}
