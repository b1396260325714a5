// SPDX-License-Identifier: Apache-2.0
/**
 * What each command does to the state. Start with {@link dev.muster.core.apply.Registry}.
 *
 * <h2>Each rule has one implementation</h2>
 *
 * <p>{@code Registry#apply} applies every command, on immutable values. What makes it fast serves all commands:
 * {@code InstanceReader}, {@code WireWriter}, {@code OrderedMap}, and a state hash that is computed when it is read.
 * Revisit when one client has to register faster than a cluster allows.
 *
 * <p>Rejected: a second path for registrations (each rule would exist twice, for a small gain with a single client);
 * mutable maps that are frozen after an entry (little gain).
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>What a request may contain: {@code Validation}, {@code Limits}.
 *   <li>What a command does: {@code Registry#execute} and the {@code ...Changes} classes.
 *   <li>Selectors: {@code MetadataSelector}; {@code InstanceSelectorFilter} in a node, {@code InstanceSelector} in the
 *       client; {@code selector} in Python and Node.js. All pass
 *       {@code proto/src/test/resources/selector-cases.json}.
 *   <li>Maintenance, and who may overwrite what: {@code MaintenanceChanges}, {@code MinimumServingCheck}, {@code InstanceUpdates},
 *       {@code LayeredInstance}.
 *   <li>When another instance serves: {@code InstanceReliability} in the core, {@code ServiceInstance#takesCalls} in clients.
 *   <li>Errors: {@code Rejection}, {@code ErrorStatus}.
 *   <li>What programs read from errors and events: a field in the schema, and {@code EventAndErrorDetails}; never the text.
 *   <li>Events, metrics: {@code core.apply.Draft#emit}, {@code EventFilter}; {@code NodeMetrics}, {@code ServicesPage}.
 * </ul>
 */
@NullMarked
package dev.muster.core.apply;

import org.jspecify.annotations.NullMarked;
