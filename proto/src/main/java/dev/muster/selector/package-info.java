// SPDX-License-Identifier: Apache-2.0
/** The language in which requests select instances by their metadata, version and zone. */
package dev.muster.selector;
