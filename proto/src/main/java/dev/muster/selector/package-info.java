// SPDX-License-Identifier: Apache-2.0
/** The language in which requests select instances by their metadata. */
package dev.muster.selector;
