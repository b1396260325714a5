// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Resolves and caches the host names of one instance list. Looks up several names in parallel, so that a slow or unknown name does
 * not delay the others, with at most one lookup per name at a time. If a lookup fails, the name keeps its previous addresses.
 * Confined to the synchronization context of a channel.
 */
final class HostNameCache {
    static final int MAX_PARALLEL_LOOKUPS = 32;

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[0-9]{1,2})";
    private static final Pattern IP_ADDRESS = Pattern.compile(".*:.*|" + OCTET + "(\\." + OCTET + "){3}");

    private final Lookup lookup;
    private final Executor blockingWork;
    private final Executor context;
    private final Runnable onAnswer;

    private final Map<String, List<InetAddress>> addresses = new HashMap<>();
    private final Set<String> waiting = new LinkedHashSet<>();
    private final Set<String> running = new HashSet<>();
    private Set<String> hosts = Set.of();

    /** Resolves a host name. Blocks. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /**
     * Creates a cache without hosts.
     *
     * @param blockingWork runs the lookups
     * @param context the synchronization context, which processes the results of the lookups
     * @param onAnswer called after each lookup
     */
    HostNameCache(Lookup lookup, Executor blockingWork, Executor context, Runnable onAnswer) {
        this.lookup = lookup;
        this.blockingWork = blockingWork;
        this.context = context;
        this.onAnswer = onAnswer;
    }

    /** Replaces the hosts, and looks up those that have no address yet. */
    void replace(Set<String> newest) {
        hosts = newest;
        addresses.keySet().retainAll(newest);
        waiting.retainAll(newest);
        retryMissing();
    }

    /** Looks up the names that have no address. */
    void retryMissing() {
        hosts.stream().filter(host -> addressesOf(host).isEmpty()).forEach(this::request);
        startLookups();
    }

    /** Looks up all names again. */
    void refresh() {
        hosts.forEach(this::request);
        startLookups();
    }

    /** Returns the last known addresses of a host; none before its first successful lookup. */
    List<InetAddress> addressesOf(String host) {
        return addresses.getOrDefault(host, List.of());
    }

    /** Returns whether a lookup of one of the current hosts is queued or running. */
    boolean isBusy() {
        return !waiting.isEmpty() || running.stream().anyMatch(hosts::contains);
    }

    /** Returns whether each host has an address. */
    boolean isComplete() {
        return hosts.stream().noneMatch(host -> addressesOf(host).isEmpty());
    }

    private void request(String host) {
        if (IP_ADDRESS.matcher(host).matches()) {
            addresses.computeIfAbsent(host, this::ask);
        } else if (!running.contains(host)) {
            waiting.add(host);
        }
    }

    private void startLookups() {
        while (!waiting.isEmpty() && running.size() < MAX_PARALLEL_LOOKUPS) {
            String host = waiting.iterator().next();
            waiting.remove(host);
            running.add(host);
            blockingWork.execute(() -> {
                List<InetAddress> answer = ask(host);
                context.execute(() -> answered(host, answer));
            });
        }
    }

    private void answered(String host, List<InetAddress> answer) {
        running.remove(host);
        if (hosts.contains(host) && !answer.isEmpty()) {
            addresses.put(host, answer);
        }
        startLookups();
        onAnswer.run();
    }

    /** Returns no address if the name is unknown. Does not block for an IP address. */
    private List<InetAddress> ask(String host) {
        try {
            return List.of(lookup.addressesOf(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
