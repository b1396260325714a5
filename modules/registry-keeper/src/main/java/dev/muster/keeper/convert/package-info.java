// SPDX-License-Identifier: Apache-2.0
/**
 * The change from one user for everything to the layout of {@code hosts.sh setup}: which hosts need it, what prevents it, and the
 * new manifests. Start with {@link dev.muster.keeper.convert.Conversion}.
 */
@NullMarked
package dev.muster.keeper.convert;

import org.jspecify.annotations.NullMarked;
