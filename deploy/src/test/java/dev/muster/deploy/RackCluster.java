// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.Main;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hosts of one cluster in a {@link Rack}. For one thread. */
final class RackCluster {
    /** How long nodes may take to serve on a busy machine. */
    static final Duration SOON = Duration.ofMinutes(3);

    private final Rack rack;
    private final Map<String, String> addresses;

    /** The hosts have these addresses when they are plugged in. */
    RackCluster(Rack rack, Map<String, String> addresses) {
        this.rack = rack;
        this.addresses = new TreeMap<>(addresses);
    }

    Set<String> hosts() {
        return addresses.keySet();
    }

    void remove(String host) {
        addresses.remove(host);
    }

    /** Switches a new host on, and connects it to the network. */
    void add(String host, String address) throws Exception {
        addresses.put(host, address);
        rack.powerOn(host, true);
        plugIn(host);
    }

    /** Replaces a part of all addresses. They are in use after {@link #plugIn()}. */
    void move(String from, String to) {
        addresses.replaceAll((host, address) -> address.replace(from, to));
    }

    /** Switches all hosts on; one of them has no systemd. */
    void powerOn() throws Exception {
        for (String host : hosts()) {
            rack.powerOn(host, !host.equals("gamma"));
        }
    }

    /** Connects all hosts to the network; returns when ssh works. */
    void plugIn() throws Exception {
        for (String host : hosts()) {
            plugIn(host);
        }
    }

    /** Connects a host to the network; returns when ssh works. */
    void plugIn(String host) throws Exception {
        rack.plugIn(host, addresses.get(host));
        await("ssh to " + host).atMost(SOON).until(() -> rack.on(host, "true").code() == 0);
    }

    String endpoints() {
        return addresses.values().stream().map(address -> address + ":7440").collect(Collectors.joining(","));
    }

    /** The host with the node that clients reach at this address. */
    String hostAt(String endpoint) {
        return hosts().stream()
                .filter(host -> endpoint.equals(addresses.get(host) + ":7440"))
                .findAny()
                .orElseThrow(() -> new AssertionError("no host at " + endpoint));
    }

    /** Waits until these nodes are ready, and are all members of the cluster. */
    void awaitHealthy(String members) throws IOException, InterruptedException {
        Result healthy = rack.java(
                Main.class,
                "tour",
                "await",
                "--seconds",
                Long.toString(SOON.toSeconds()),
                "--endpoints",
                endpoints(),
                "--members",
                members);
        assertThat(healthy.code()).as(healthy.text()).isZero();
    }

    /** The process of the node of each host, as the host numbers it. */
    Map<String, String> nodes() throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        for (String host : hosts()) {
            nodes.put(
                    host,
                    rack.on(host, "pgrep -f dev.muster.server.Mai[n]").text().strip());
        }
        return nodes;
    }

    /** Runs a command of hosts.sh for all hosts of the cluster. */
    Result script(String command, String... options) throws IOException, InterruptedException {
        return rack.hosts(rack.programs(), words(command, options));
    }

    String succeeds(String command, String... options) throws IOException, InterruptedException {
        Result result = script(command, options);
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    /** Each step prints a line, so only the closing advice and the result remain. */
    void upChangesNothing() throws IOException, InterruptedException {
        assertThat(succeeds("up").lines())
                .satisfiesExactly(
                        advice -> assertThat(advice).contains("For production", "hosts.sh setup"),
                        result -> assertThat(result).contains("3 nodes serve"));
    }

    /** The arguments of hosts.sh for a command with all hosts. */
    String[] words(String command, String... options) {
        return Stream.of(Stream.of(command), hosts().stream(), Stream.of(options))
                .flatMap(words -> words)
                .toArray(String[]::new);
    }
}
