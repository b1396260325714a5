// SPDX-License-Identifier: Apache-2.0
/**
 * The keeper of a host. It starts and supervises the units that the manifests define, and also works without a
 * registry. Start here: {@link dev.muster.keeper.Keeper}.
 */
@NullMarked
package dev.muster.keeper;

import org.jspecify.annotations.NullMarked;
