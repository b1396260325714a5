// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import dev.muster.tests.languages.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Connects hosts to each other and to nothing else. No sender learns of a dropped packet. Not thread-safe. */
final class Router implements AutoCloseable {
    /** The addresses of all nodes. */
    static final String NODES = "10.1.0.0/16";

    static final Duration DELAY = Duration.ofMillis(20);
    private static final String ADDRESS = "10.0.0.1";
    private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");

    private final Path folder;
    private final Host router;
    private final List<Host> hosts = new ArrayList<>();

    Router(Path folder) {
        this.folder = folder;
        router = new Host("router", ADDRESS, folder);
        router.run("""
                cd /proc/sys/net/ipv4
                echo 1 | tee ip_forward
                echo 0 | tee conf/all/rp_filter conf/default/rp_filter
                ip tuntap add slow mode tun
                ip link set slow up
                ip route add default dev slow table 1
                ip rule add fwmark 1 lookup 1
                nft add table lab
                nft add chain lab firewall '{ type filter hook prerouting priority 0; }'
                nft add chain lab faults '{ type filter hook prerouting priority 1; }'
                nft add chain lab delays '{ type filter hook prerouting priority 2; }'
                """);
        router.start(
                "delay",
                Map.of(),
                Program.python(),
                Lab.SCRIPTS + "/delay.py",
                "slow",
                Long.toString(DELAY.toMillis()));
    }

    /** Creates a host. Its link at the router has its name. */
    Host connect(String name, String address) {
        Host host = new Host(name, address, folder);
        hosts.add(host);
        router.run("""
                ip link add %1$s type veth peer name eth0 netns %2$d
                ip address add %3$s peer %4$s dev %1$s
                ip link set %1$s up
                """.formatted(name, host.pid(), ADDRESS, address));
        host.run("""
                ip address add %1$s peer %2$s dev eth0
                ip link set eth0 up
                ip route add 10.0.0.0/8 via %2$s
                """.formatted(address, ADDRESS));
        return host;
    }

    /** Drops, from one moment on, the packets that match one of these expressions of nftables, and no others. */
    void drop(List<String> matches) {
        replace("faults", matches, "drop");
    }

    /** Like {@link #drop}, for rules that are no fault, and that {@link #repair} leaves. */
    void forbid(List<String> matches) {
        replace("firewall", matches, "drop");
    }

    /** Delays the packets from these addresses to nodes by {@link #DELAY}. */
    void delay(String source) {
        replace("delays", List.of("iifname != slow ip saddr " + source + " ip daddr " + NODES), "meta mark set 1");
    }

    /** Limits all delayed packets together to this rate. */
    void throttle(String rate) {
        router.run("tc qdisc replace dev slow root tbf rate " + rate + " burst 8kb latency 100ms");
    }

    /** Returns how many packets the present faults have dropped or delayed. */
    long affectedPackets() {
        return COUNTER.matcher(router.run("nft list chain lab faults; nft list chain lab delays"))
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    void repair() {
        router.run("nft 'flush chain lab faults; flush chain lab delays'; tc qdisc replace dev slow root pfifo");
    }

    private void replace(String chain, List<String> matches, String action) {
        router.run(matches.stream()
                .map(match -> "; add rule lab " + chain + " " + match + " counter " + action)
                .collect(Collectors.joining("", "nft 'flush chain lab " + chain, "'")));
    }

    @Override
    public void close() {
        hosts.forEach(Host::close);
        router.close();
    }
}
