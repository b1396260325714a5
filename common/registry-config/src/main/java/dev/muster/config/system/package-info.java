// SPDX-License-Identifier: Apache-2.0
/** The names and metadata by which the programs of Muster find each other in the registry. */
@NullMarked
package dev.muster.config.system;

import org.jspecify.annotations.NullMarked;
