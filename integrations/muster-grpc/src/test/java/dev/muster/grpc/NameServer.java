// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** A name service that a test controls. It answers for IP addresses and for the names that it knows. Thread-safe. */
final class NameServer implements HostNameCache.Lookup, AutoCloseable {
    private final Map<String, InetAddress[]> known = new ConcurrentHashMap<>();
    private final Map<String, CountDownLatch> silent = new ConcurrentHashMap<>();
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();

    void set(String host, String... addresses) {
        known.put(host, Arrays.stream(addresses).map(NameServer::address).toArray(InetAddress[]::new));
    }

    /** Answers no request for this name until {@link #speak}. */
    void silence(String host) {
        silent.put(host, new CountDownLatch(1));
    }

    void speak(String host) {
        silent.remove(host).countDown();
    }

    int requests(String host) {
        return requests.getOrDefault(host, 0);
    }

    @Override
    public InetAddress[] addressesOf(String host) throws UnknownHostException {
        requests.merge(host, 1, Integer::sum);
        CountDownLatch answer = silent.get(host);
        if (answer != null) {
            try {
                answer.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UnknownHostException(host);
            }
        }
        if (!host.endsWith(".test")) {
            return InetAddress.getAllByName(host);
        }
        InetAddress[] addresses = known.get(host);
        if (addresses == null) {
            throw new UnknownHostException(host);
        }
        return addresses;
    }

    /** Ends all requests. */
    @Override
    public void close() {
        silent.keySet().forEach(this::speak);
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}
