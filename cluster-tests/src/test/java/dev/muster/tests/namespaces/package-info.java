// SPDX-License-Identifier: Apache-2.0
/**
 * Nodes and clients in network namespaces, whose router drops packets silently. Start here:
 * {@link dev.muster.tests.namespaces.NetworkFaultsTest}.
 *
 * <p>{@code NetworkFaultsTest} checks that clients go on when a network drops packets silently. Each host is a network
 * namespace, and nftables on their router makes the faults. The namespaces have no link to the machine, and end with
 * the JVM of the test.
 *
 * <p>Run the test as root.
 *
 * <p>To run all cases, with the rest of their area:
 *
 * <pre>{@code
 * .ci/run nightly consensus
 * }</pre>
 *
 * <p>To run only these, with programs that you have installed:
 *
 * <pre>{@code
 * ./mvnw -pl cluster-tests -am verify -Dtest=NetworkFaultsTest -Dsurefire.failIfNoSpecifiedTests=false \
 *   -Dtest.scale=full
 * }</pre>
 *
 * <p>To select cases, and run that list five times, add {@code -Dnetwork.cases=leader-gone,mtu -Dnetwork.repeat=5}.
 *
 * <p>To hold each fault for 4 s instead of 10, which is enough to time a failover, but not for the claims, add
 * {@code -Dnetwork.hold=4}.
 *
 * <p>To wait a minute after an election before {@code leader-gone} and the cases without an election, which matters if
 * cases are selected or repeated, add {@code -Dtest.scale=full}.
 *
 * <p>To spend less CPU time on TLS handshakes, add {@code -Dnetwork.tls-engine=native}.
 *
 * <p>The test needs iproute2, nftables, HAProxy, Python, Node.js and {@code /dev/net/tun}, and is skipped otherwise.
 * Run nothing else meanwhile. All hosts share the CPUs.
 *
 * <h2>Setup</h2>
 *
 * <p>Three nodes of the built distribution run with TLS and default settings, but without the optimizing compiler. All
 * cases share them, and one process for each language. Each case has 26 new clients with evenly spread homes. Each
 * client has a view, and a registration in a service of its own.
 *
 * <ul>
 *   <li>Java with the default ttl: three clients write in a session, three only hold a lock, one is busy, and one
 *       changes the service of the views.
 *   <li>Java with a ttl of 5 s: three clients write directly, and three only hold a lock.
 *   <li>Python, and the same for Node.js: three clients with the default ttl only hold a lock, and three with a ttl of
 *       5 s take numbers and hold a lock.
 * </ul>
 *
 * <p>A fault lasts 10.5 s beyond the first write that succeeds in it. By then, a lease or lock with the default ttl and
 * without renewals is lost. If no write succeeds, the fault lasts 45 s, and {@code muster status} runs every 3 s. That
 * does not apply to {@code mtu-all} and {@code thin-all}.
 *
 * <h2>Cases</h2>
 *
 * <p><b>Each case fails if an acknowledged write, or a lease or lock with the default ttl, is lost,</b> or if its fault
 * hits no packet and no process. The list names the exceptions for locks. A case also fails if {@code muster status}
 * exits with 0 after all writes have failed for 15 s.
 *
 * <ul>
 *   <li>{@code delay}: 20 ms each way between nodes. Further claim: no election.
 *   <li>{@code pauses}: the leader stops for 300 ms, once a second. Further claim: no election.
 *   <li>{@code thin-link}: bursts of 400 KB, with 2 Mbit/s from the leader to both followers together. Further claim:
 *       no election.
 *   <li>{@code thin-leader}: bursts of 60 KB, with 256 kbit/s and a queue of half a second for all packets of the
 *       leader. Further claim: at most one election.
 *   <li>{@code thin-all}: the same at each node. Further claim: the same; locks may be lost.
 *   <li>{@code loss}: 5 % of all packets are lost. Further claim: no election.
 *   <li>{@code one-link}: the leader and one follower do not reach each other. Further claim: no election.
 *   <li>{@code mtu}: the leader's packets of more than 1,450 bytes reach no node. Further claim: each write within 6 s.
 *   <li>{@code mtu-all}: the same between all nodes. Further claim: {@code muster status} names the MTU after 20 s;
 *       locks may be lost.
 *   <li>{@code all-cut-off}, {@code raft-ports}: no node reaches another, or its Raft port. Further claim: all writes
 *       fail, so that the check of {@code muster status} applies; locks may be lost.
 *   <li>{@code dead-flows}: one follower is gone, and the connection with entries to the other is dead. Further claim:
 *       each write within 6 s.
 *   <li>{@code client-port}: the leader's client port is blocked. Further claim: each write within 6 s.
 *   <li>{@code lb-leader-gone}, {@code lb-follower-gone}, {@code lb-follower-cut-off}: as below, but clients reach only
 *       the address of HAProxy. Further claim: each write within 6 s.
 *   <li>{@code firewall-restart}: all existing connections between nodes are dead. Further claim: {@code muster status}
 *       exits with 0 after 15 s.
 *   <li>{@code leader-gone}, {@code delay-leader-gone}: the leader's host vanishes, also with the delay. Further claim:
 *       a new leader.
 *   <li>{@code leader-frozen}, {@code leader-killed}: SIGSTOP, SIGKILL. Further claim: a new leader.
 *   <li>{@code leader-cut-off}, {@code one-way}: the leader reaches only clients, or hears no node. Further claim: a
 *       new leader.
 *   <li>{@code follower-gone}, {@code follower-cut-off}: a follower vanishes, or reaches only clients.
 *   <li>{@code forwarding}: the client ports are blocked between the leader and one follower.
 *   <li>{@code nat-restart}: all existing connections of clients are dead.
 *   <li>{@code flapping}: the leader's host vanishes three times, with 2 s between the changes.
 * </ul>
 *
 * <p>Five nodes and mixed releases have no case here. The benchmark (docs/reference/performance.md#many-connections)
 * counts the elections in a storm of clients.
 *
 * <h2>Results</h2>
 *
 * <p>Each case prints one line. {@code java=350@n2} means that the slowest Java client needed 350 ms, and began at the
 * node {@code n2}.
 *
 * <ul>
 *   <li>{@code write ms}: the longest time from a first attempt to the acknowledgement, also after the repair.
 *   <li>{@code stale view ms}: the longest time for which a view lacked an acknowledged write.
 *   <li>{@code lost at default/5 s}: leases and locks, by their ttl.
 *   <li>{@code elections}, {@code status}, {@code failed}: the rise of the term, the exit code of {@code muster status}
 *       during the fault, and the calls that a writer had to repeat.
 *   <li>{@code health-checks}: how often {@code muster status} ran after all writes had failed for 15 s.
 *   <li>{@code new leader after}: from the command that makes the fault until a new leader proposes its event
 *       {@code LEADER_CHANGED}. The first acknowledgement and the slowest writers count from then.
 * </ul>
 *
 * <p>{@code cluster-tests/target/cluster-tests/fork-1/namespaces} keeps these lines in {@code figures.txt}, and the
 * logs of nodes, clients and HAProxy. For each case it has the output of {@code muster status}, and each write and each
 * list of a view as a {@code Report}.
 */
@NullMarked
package dev.muster.tests.namespaces;

import org.jspecify.annotations.NullMarked;
