// SPDX-License-Identifier: Apache-2.0
/** Registrations that the client repeats when its session is lost. Start with {@code MaintainedRegistration}. */
@NullMarked
package dev.muster.client.internal.registration;

import org.jspecify.annotations.NullMarked;
