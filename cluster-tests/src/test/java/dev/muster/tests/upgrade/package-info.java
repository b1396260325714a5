// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that run the previous release and the current one together, and roll back from the current one. Start here:
 * {@link dev.muster.tests.upgrade.UpgradeTest}.
 *
 * <ul>
 *   <li>{@code UpgradeTest}: upgrades node by node under load and kills leaders of both releases, rolls back, finishes
 *       the upgrade.
 *   <li>{@code RolledBackFilesTest}: the previous release reads backups, disk caches and keeper data of this one.
 *   <li>{@code RestoredTwiceTest}: views, holders and waiters of both releases cross restores.
 *   <li>{@code EarlierClusterChecksTest}, {@code EarlierSitesTest}: a checker and a mirror of this release work with
 *       nodes of the previous one.
 *   <li>{@code HostMaintenanceTest}: its process, view and checker go through the maintenance of a host, beside all
 *       other kinds of instances and readers.
 *   <li>{@code EarlierKeeperCommandsTest}: its commands control a keeper of this release, and the other way round.
 * </ul>
 *
 * <p>Older releases run only to store data:
 *
 * <ul>
 *   <li>{@code OlderClusterTest}: this release takes over a cluster below the floor, or leaves it alone while most of its
 *       nodes are old.
 *   <li>{@code EarlierKeeperTest}, {@code EarlierDeploymentTest}: a keeper of this release adopts units, also during a
 *       replacement or a deployment.
 * </ul>
 */
@NullMarked
package dev.muster.tests.upgrade;

import org.jspecify.annotations.NullMarked;
