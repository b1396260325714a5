// SPDX-License-Identifier: Apache-2.0
/** Why an instance is in a lookup or is not, from the state and the event log. Start with {@link dev.muster.server.explain.Explainer}. */
@NullMarked
package dev.muster.server.explain;

import org.jspecify.annotations.NullMarked;
