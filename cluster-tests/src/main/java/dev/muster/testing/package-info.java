// SPDX-License-Identifier: Apache-2.0
/**
 * A test kit for clusters of real nodes. They run in the JVM of the test, or as processes that tests kill, stop and pause
 * with signals. Writers record every acknowledged write, and after each test all nodes must contain all of these writes.
 * Start here: {@link dev.muster.testing.ClusterTest}.
 *
 * <p>The kit has {@code TestCluster}, {@code Network}, histories, checkers and faults. In all modules, tests start
 * processes with {@code Child} and {@code Jvm}, and run a series of seeds with {@code SeedRunner}.
 *
 * <p>The nodes of a cluster test are processes, or run in the JVM of the test with the option {@code embedded} of
 * {@code @ClusterTest}. Both have real Raft, disks and sockets. Embedded nodes start much faster, but their end is no
 * SIGKILL: tests of durability use processes. {@code -Dcluster.test.processes=true} uses processes everywhere.
 *
 * <p>{@code await()} waits for 60 s, which only ends a test that hangs.
 *
 * <p>A test of a promised time names the limit. In {@code cluster-tests} it has the annotation {@code @Timed}: it first
 * waits for a quiet machine, and is skipped if there is none.
 *
 * <h2>Kinds of tests</h2>
 *
 * <ul>
 *   <li>Transcripts ({@code registry-core/src/test/resources/transcripts}): commands and their outcomes, readable
 *       without Java.
 *   <li>Unit tests (each module): one class or a few, with virtual time and working fakes.
 *   <li>Recorded data ({@code RecordedLogTest} and the package {@code compatibility}): logs, files, names and command
 *       lines of earlier releases.
 *   <li>Cluster tests ({@code cluster-tests}): real nodes under one fault, and with real programs: Chromium,
 *       PostgreSQL, nginx, and the clients and servers of other registries. Its packages are named after their
 *       subjects.
 *   <li>Applications ({@code integrations/tests}): the Java libraries beside other versions of gRPC and Protocol
 *       Buffers, unmodified clients of the bridges, and the move from Eureka under load.
 *   <li>Hosts ({@code deploy/src/test}): {@code hosts.sh} on hosts in namespaces, the installed packages, systemd, and
 *       the chart under real kubelets.
 * </ul>
 */
@NullMarked
package dev.muster.testing;

import org.jspecify.annotations.NullMarked;
