// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the services of other sites into the local registry, and lets local services fail over to them. Start with
 * {@code Mirror}.
 *
 * <p>A mirror (docs/operating/sites.md) stores nothing. Each process follows all clusters ({@code FollowedCluster});
 * the one with the lock writes ({@code MirrorLeadership}). It runs on one thread with a tick of 50 ms, and in the simulation.
 *
 * <ol>
 *   <li>A new instance list or an expired timer marks a local service for comparison.
 *   <li>{@code sync.mirror.SiteCopyPolicy#wanted} says which copies it should have: by the list of the site, or without contact
 *       those that are listed. For a service with a rule, {@code sync.mirror.Failovers#wanted} and {@code SiteContribution#choose}
 *       select among them.
 *   <li>{@code ServiceWriter} compares with the {@code Reconciler} of {@code muster apply}, writes the difference,
 *       waits until its view shows that, and compares again.
 * </ol>
 *
 * <p>Copies have the lease of the mirror's session, whose ttl is {@code stale}. A copy with another lease counts as
 * different, so a mirror that takes over registers each copy again, keeping its incarnation. The lock is not used for
 * fencing: a late write of the previous mirror is just another difference, which the next comparison corrects.
 *
 * <p>An {@code RemoteSite} hides the kind of a site. For Kubernetes, {@code NamespaceFollower} lists and watches, and
 * {@code ServicePods} turns slices into instances.
 *
 * <h2>Failover between sites is a write</h2>
 *
 * <p>Lookups, watches, bridges and released clients each choose instances themselves. A registration reaches all of
 * them, and is in the event log. The price is a moment with an empty list.
 *
 * <p>Rejected: failover at each read; waiting for an empty list (the expiry budget holds dead instances for a minute).
 *
 * <h2>A mirror is a client at the receiving site</h2>
 *
 * <p>Nodes of different sites never communicate, so no site needs another one to start, and releases and CAs can
 * differ. The role at the source decides what leaves it. Copies travel one hop, so there are no loops.
 *
 * <p>Rejected: a followed backup (it has all principals); discovery of the source's members (their names can lead
 * elsewhere at another site).
 */
@NullMarked
package dev.muster.sync.mirror;

import org.jspecify.annotations.NullMarked;
