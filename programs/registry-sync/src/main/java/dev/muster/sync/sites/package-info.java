// SPDX-License-Identifier: Apache-2.0
/** The configuration file of a mirror: which sites it copies, and which services fail over to them. */
@NullMarked
package dev.muster.sync.sites;

import org.jspecify.annotations.NullMarked;
