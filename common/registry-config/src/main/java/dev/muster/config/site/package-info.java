// SPDX-License-Identifier: Apache-2.0
/** What a mirror writes about other sites into the registry, and what nodes and commands read of it. */
@NullMarked
package dev.muster.config.site;

import org.jspecify.annotations.NullMarked;
