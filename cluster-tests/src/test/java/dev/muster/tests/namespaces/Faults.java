// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Injects the faults of one round, and ends them. Not thread-safe. */
final class Faults {
    private static final Pattern CONNECTION =
            Pattern.compile("(?m)^\\d+ +\\d+ +\\S+:(\\d+) +\\S+:(\\d+) .*?bytes_sent:(\\d+)");

    final Host leader;
    final Host follower;
    final Host otherFollower;
    private final Lab lab;
    private final Fleet fleet;
    private Runnable repairHosts = () -> {};
    private boolean hasHitLeader;
    private long start;

    Faults(Lab lab, Fleet fleet, Host leader) {
        this.lab = lab;
        this.fleet = fleet;
        this.leader = leader;
        List<Host> followers =
                lab.nodes.stream().filter(node -> !node.equals(leader)).toList();
        follower = followers.get(0);
        otherFollower = followers.get(1);
    }

    /** Returns when the first fault began, in milliseconds since 1970. */
    long start() {
        return start;
    }

    boolean hadEffect() {
        return hasHitLeader || lab.router.affectedPackets() > 0;
    }

    void end() {
        lab.router.repair();
        repairHosts.run();
    }

    void lose(Host host) {
        drop(from(host), to(host));
    }

    void cutOff(Host node) {
        drop(from(node) + "ip daddr " + Router.NODES, to(node) + "ip saddr " + Router.NODES);
    }

    /** Drops the packets between all nodes that also match the expression. */
    void cutAllLinks(String match) {
        drop("ip saddr " + Router.NODES + " ip daddr " + Router.NODES + " " + match);
    }

    /** Drops the packets between the leader and one follower that also match the expression. */
    void cutLink(String match) {
        drop(from(leader) + to(follower) + match, from(follower) + to(leader) + match);
    }

    void deafenLeader() {
        drop(to(leader) + "ip saddr " + Router.NODES);
    }

    void blockClientPort() {
        drop(to(leader) + "tcp dport " + Lab.CLIENT_PORT);
    }

    void loseFivePercent() {
        drop("numgen random mod 20 == 0");
    }

    void dropLargePackets() {
        drop(from(leader) + "ip daddr " + Router.NODES + " meta length > 1450");
        fleet.writeLarge(1);
    }

    void dropLargePacketsOfAllNodes() {
        cutAllLinks("meta length > 1450");
        fleet.writeLarge(1);
    }

    void flap() {
        lose(leader);
        for (int i = 0; i < 2; i++) {
            hold(Duration.ofSeconds(2));
            drop();
            hold(Duration.ofSeconds(2));
            lose(leader);
        }
    }

    void delay() {
        begin();
        lab.router.delay(Router.NODES);
    }

    void loseDistantLeader() {
        lab.router.delay(Router.NODES);
        // The nodes measure the new round trip time.
        hold(Duration.ofSeconds(2));
        lose(leader);
    }

    /** Each burst of 400 KB needs more than 3 s to both followers. */
    void fillThinLink() {
        begin();
        lab.router.throttle("2mbit");
        lab.router.delay(leader.address());
        fleet.writeLarge(100);
        hold(Duration.ofSeconds(6));
        fleet.writeLarge(100);
    }

    /** All packets of these nodes, also those for clients, wait half a second in a queue that overflows. */
    void fillQueues(Host... nodes) {
        begin();
        List<Host> thin = List.of(nodes);
        repairHosts = () -> thin.forEach(node -> node.run("tc qdisc del dev eth0 root"));
        thin.forEach(node -> node.run("tc qdisc add dev eth0 root tbf rate 256kbit burst 4k latency 400ms"));
        for (int i = 0; i < 3; i++) {
            fleet.writeLarge(15);
            hold(Duration.ofSeconds(5));
        }
        hasHitLeader = !leader.run("tc -s qdisc show dev eth0").contains("dropped 0,");
    }

    /** Loses one follower, and the connection that carries entries to the other. Large writes reveal it. */
    void killEntryConnection() {
        Map<String, Long> before = connections(leader, follower);
        fleet.writeLarge(10);
        String entries = await("a connection carries the large writes")
                .until(
                        () -> connections(leader, follower).entrySet().stream()
                                .filter(now -> now.getKey().endsWith("dport " + Lab.RAFT_PORT))
                                .filter(now -> now.getValue() - before.getOrDefault(now.getKey(), 0L) > 40_000)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .getKey();
        drop(entries, from(otherFollower), to(otherFollower));
    }

    void killConnectionsBetweenNodes() {
        killConnections(lab.nodes);
    }

    void killConnectionsOfClients() {
        killConnections(List.of(lab.clients, lab.balancer));
    }

    /** Drops the packets of the present connections between these hosts and the nodes. New connections work. */
    private void killConnections(List<Host> hosts) {
        Set<String> matches = new HashSet<>();
        for (Host host : hosts) {
            for (Host node : lab.nodes) {
                matches.addAll(connections(host, node).keySet());
                matches.addAll(connections(node, host).keySet());
            }
        }
        drop(matches.toArray(String[]::new));
    }

    void killLeader() {
        repairHosts = () -> lab.startNode(leader);
        signal("kill -KILL $pid");
    }

    void freezeLeader() {
        repairHosts = () -> signal("kill -CONT $pid");
        signal("kill -STOP $pid");
    }

    void pauseLeaderRepeatedly() {
        signal("for i in $(seq 10); do kill -STOP $pid; sleep 0.3; kill -CONT $pid; sleep 0.7; done");
    }

    private void signal(String script) {
        begin();
        leader.run("pid=" + lab.server(leader).pid() + "; " + script);
        hasHitLeader = true;
    }

    private void drop(String... matches) {
        begin();
        lab.router.drop(List.of(matches));
    }

    private void begin() {
        if (start == 0) {
            start = System.currentTimeMillis();
        }
    }

    /** Returns the bytes that a host has sent on each connection with another, by the expression that matches them. */
    private static Map<String, Long> connections(Host source, Host target) {
        return CONNECTION
                .matcher(source.run("ss -HOtni state established dst " + target.address()))
                .results()
                .collect(Collectors.toMap(
                        found -> from(source) + to(target) + "tcp sport " + found.group(1) + " tcp dport "
                                + found.group(2),
                        found -> Long.parseLong(found.group(3))));
    }

    private static String from(Host host) {
        return "ip saddr " + host.address() + " ";
    }

    private static String to(Host host) {
        return "ip daddr " + host.address() + " ";
    }

    private static void hold(Duration time) {
        holdUntil(System.currentTimeMillis() + time.toMillis());
    }

    /** Leaves everything as it is until this time. */
    static void holdUntil(long millis) {
        await().forever().pollInSameThread().until(() -> System.currentTimeMillis() >= millis);
    }
}
