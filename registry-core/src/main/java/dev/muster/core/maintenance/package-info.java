// SPDX-License-Identifier: Apache-2.0
/**
 * The maintenance of hosts, services and instances. Start with {@link dev.muster.core.maintenance.Maintenances}.
 *
 * <h2>Maintenance changes the stored instances</h2>
 *
 * <p>If maintenance were applied at read time, every read path would have to implement it: lookups, watches, queries of past states,
 * and four bridges. Changing the stored instances needs no code in any read path, and released clients see an ordinary update. The
 * price is one event for each instance, and a start in several steps.
 *
 * <p>Checkers set no status on an instance that drains. So a checked instance leaves maintenance as {@code starting},
 * and a fresh probe decides. That works with the checkers of all releases. The copies of a mirror are exempt, because a
 * failover would otherwise add only instances that drain.
 */
@NullMarked
package dev.muster.core.maintenance;

import org.jspecify.annotations.NullMarked;
