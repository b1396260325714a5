// SPDX-License-Identifier: Apache-2.0
/**
 * Converts a host on which keeper and units share one user to the separate users that {@code hosts.sh setup} creates.
 * It detects which hosts need the conversion, reports what prevents it, and writes the new manifests. Start with
 * {@link dev.muster.keeper.convert.Conversion}.
 *
 * <p><b>{@code hosts.sh setup} converts a host</b> with the hidden {@code muster keeper convert}. {@code Conversion}
 * reports what would keep a unit from starting, and rewrites the manifests of node and backups. {@code KeyExposure}
 * finds the hosts that need the conversion. While the keeper restarts, {@code muster tour hold} renews the lease of the
 * former keeper ({@code LeaseHold}).
 *
 * <p>{@code StartCheck} examines how the host starts the keeper. It runs before a conversion, after which root performs
 * that start, and before each installation of a release.
 */
@NullMarked
package dev.muster.keeper.convert;

import org.jspecify.annotations.NullMarked;
