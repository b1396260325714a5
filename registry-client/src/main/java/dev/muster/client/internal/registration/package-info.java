// SPDX-License-Identifier: Apache-2.0
/**
 * Registrations that the client repeats when its session is lost. Start with {@code MaintainedRegistration}.
 *
 * <p>If somebody else deregisters an instance, the node sends the key of that instance to its session, and the client registers it
 * again. If the node sent only the number of instances, the client would have to repeat all its registrations, which would undo their
 * drains. The field {@code replaced} cannot carry the key, because that stops the registration.
 */
@NullMarked
package dev.muster.client.internal.registration;

import org.jspecify.annotations.NullMarked;
