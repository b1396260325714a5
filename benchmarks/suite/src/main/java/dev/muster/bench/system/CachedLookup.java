// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

/** A client with a cache of services, which it updates by itself. Thread-safe. */
public interface CachedLookup extends AutoCloseable {
    /** Reads a service from the cache. Returns the number of its instances. */
    int lookup(int service);

    @Override
    void close();
}
