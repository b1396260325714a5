// SPDX-License-Identifier: Apache-2.0
/**
 * {@code muster services} and {@code muster explain}: registrations, lookups and watches.
 */
@NullMarked
package dev.muster.cli.services;

import org.jspecify.annotations.NullMarked;
