// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC implementation of the client. One thread, the {@link dev.muster.client.internal.loop.EventLoop}, owns all mutable state of
 * a client. Other threads read immutable values from volatile fields. Neither this package nor those below it are for use by
 * applications. Start with {@link dev.muster.client.internal.GrpcClient}, which connects the parts.
 *
 * <p>The packages {@code registration} and {@code keyspace} use {@code session}, and {@code lock} uses {@code view}. They, {@code
 * event} and {@code admin} reach the nodes through {@code connection}. All use {@code loop} and {@code mapping}.
 *
 * <p>An {@link Error} can stop a task anywhere. So the state has two parts. Connections, session and watch stream
 * ({@code ClientParts}) are replaced after any failure. Registrations, views, locks, elections, keyspaces and feeds stay, and
 * each is a {@link dev.muster.client.internal.loop.Resumable}. Code of that second part follows three rules: the application's
 * requests arrive by {@code RestartingLoop#submit}, and are idempotent; a field that {@code resume} reads is valid after each
 * statement; and a future that the application waits for passes {@code RestartingLoop#call}, or is completed by {@code resume}.
 * Rejected: a new session after a failure (a delayed write of the old one could replace the client's own instance); a reset of
 * each component in place (every new field would need one); a watchdog thread (a process at its limits may not get one).
 *
 * <p>After a backup was restored into a new cluster, a client may switch to a successor of its own cluster: a cluster that descends
 * from it through one or more restores, or a later restore that has a common ancestor with it. A successor never has a lower epoch
 * ordinal. The client reads the ancestry from {@code RESTORED} events: those among the last 10,000 events of the backup, and the event
 * of the restore itself.
 *
 * <p>A client treats a cluster as replaced if it has left that cluster for a later restore, or if that cluster is an ancestor of its
 * own or an earlier restore. A node of such a cluster counts as failed, also for lookups and locks. While a client has a session or a
 * view, every node outside the cluster of that session or view also counts as failed.
 *
 * <p>A refusal for lack of memory lacks {@code try_another_node} if the leader has refused a forwarded call, because
 * every node forwards to the same leader. Clients then retry the call after a second.
 *
 * <p>A list arrives in one message. A lookup has to end within its timeout, while a view waits as long as its list
 * keeps arriving, at 256 KiB in 3 s or faster. A list of more than 1 MiB comes from the client's preferred node, and
 * not through the session.
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>When a client retries: {@code RetryRule}, {@code WriteAttempts}.
 *   <li>Which node a client uses, and which cluster: {@code Router}, {@code SlowNodeSearch}, {@code RoutingTimeouts}; {@code HomeCluster}.
 * </ul>
 *
 * <h2>The Java client needs Java 17, and brings its own gRPC</h2>
 *
 * <p>It runs inside other teams' services. Platforms manage versions of gRPC and Protocol Buffers that it does not load
 * with, and frameworks create beans when they see gRPC. So {@code muster-client} contains both, shaded (10 MB).
 *
 * <p>Rejected: Java 21 or 25 (every user would have to upgrade); the same classes in {@code registry-client} (many
 * programs have both artifacts); the shaded client in the distribution (slower builds, and the server has the libraries
 * anyway).
 */
@NullMarked
package dev.muster.client.internal;

import org.jspecify.annotations.NullMarked;
