// SPDX-License-Identifier: Apache-2.0
/**
 * Registrations that the client repeats when its session is lost. Start with {@code MaintainedRegistration}.
 *
 * <p>If somebody else deregisters an instance, its session is told by name, and the client registers it again. With
 * only a count it would repeat all its registrations and undo their drains; the field {@code replaced} would stop
 * released clients.
 */
@NullMarked
package dev.muster.client.internal.registration;

import org.jspecify.annotations.NullMarked;
