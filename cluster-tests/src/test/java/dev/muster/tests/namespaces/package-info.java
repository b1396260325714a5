// SPDX-License-Identifier: Apache-2.0
/**
 * Nodes and clients in network namespaces, whose router drops packets silently. Start here:
 * {@link dev.muster.tests.namespaces.NetworkFaultsTest}.
 */
@NullMarked
package dev.muster.tests.namespaces;

import org.jspecify.annotations.NullMarked;
