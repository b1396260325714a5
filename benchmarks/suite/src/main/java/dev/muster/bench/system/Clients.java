// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Many clients, each with connections, a session or lease, and an instance of its own. They share a few threads. Thread-safe. */
public interface Clients extends AutoCloseable {
    /** How many clients have their instances in the same service. */
    int OF_SERVICE = 10;

    /** How often a client renews its lease: a third of the longest session of ZooKeeper. */
    Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

    /** The ttl of the Java clients of all systems: the default of Muster. */
    Duration JAVA_TTL = Duration.ofSeconds(10);

    /** The service of the client with this number. */
    static String service(int number) {
        return "clients-" + number / OF_SERVICE;
    }

    /** What a client does. */
    enum Habit {
        /** It only writes. */
        WRITING,
        /** It also watches the service of its instance. A write completes only when the watch is active. */
        WATCHING
    }

    /** Creates the clients of a running cluster. Implementations are records, which reach other processes as JSON. */
    interface Factory {
        /** Creates the clients with the numbers from {@code first} on, without connecting them. */
        Clients create(int first, int count);

        /** The most connections that a client has at a time. */
        default int connectionsEach() {
            return 1;
        }

        /** Jars that replace those of the benchmark in the process of the clients. */
        default List<String> jars() {
            return List.of();
        }
    }

    /**
     * Registers the instance of a client, or changes it. A client without a connection first connects and continues its session.
     * Completes when a quorum has the write on disk. May fail if the connection is lost. Must not be called again for this client
     * before that.
     *
     * @param client the index of the client among these, from 0
     */
    CompletableFuture<?> write(int client);

    /** Renews the lease of a client if it is connected, and does not wait for the answer. */
    void renew(int client);

    /** The number of failed attempts to connect that did not fail a write, because the clients repeated them. */
    default int repeatedAttempts() {
        return 0;
    }

    /** How often a server has told one of the clients that its lease has ended. */
    default int lostLeases() {
        return 0;
    }

    @Override
    void close();
}
