// SPDX-License-Identifier: Apache-2.0
/**
 * Tells people about open problems. {@link dev.muster.sync.notify.Notifier} polls the list, {@link dev.muster.sync.notify.MessagePolicy}
 * decides what is worth a message, and a {@link dev.muster.sync.notify.Receiver} delivers it.
 *
 * <p>Several notifiers coordinate through a note, a record of the announced problems that each node keeps in memory,
 * and not through a lock. A lock cannot change hands without a majority, and that is when a message matters most. Each
 * notifier evaluates all problems by itself. The author of the note sends first, and another one sends what is still
 * unsent a short time later, so a notifier that is dead or cannot deliver delays a message but loses none.
 */
@NullMarked
package dev.muster.sync.notify;

import org.jspecify.annotations.NullMarked;
