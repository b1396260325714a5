/**
 * Health checks of a running node and of the other members, and the reactions to a failed check. Start here: {@link
 * dev.muster.server.health.HealthMonitor}.
 *
 * <h2>A faulty node takes itself out of service</h2>
 *
 * <p>A faulty node transfers leadership, or rejoins with an empty data folder. State hashes have 64 bits: they detect accidents, not
 * malice.
 *
 * <p>Rejected: voting members out (that is the operator's decision); an alarm that stops all writes (one small disk would stop
 * the cluster); a hash in every log entry (the leader's state would count as correct even if the leader is faulty); repair in
 * place (the faulty memory is still there).
 */
@NullMarked
package dev.muster.server.health;

import org.jspecify.annotations.NullMarked;
