// SPDX-License-Identifier: Apache-2.0
/**
 * Programs that the scripts of the distribution call: the quick start, {@code hosts.sh} and {@code muster archive}. They use
 * only the public client API. Start here: {@link dev.muster.tour.Tour}.
 */
@NullMarked
package dev.muster.tour;

import org.jspecify.annotations.NullMarked;
