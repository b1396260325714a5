// SPDX-License-Identifier: Apache-2.0
/** Reads the EndpointSlices of Kubernetes, and turns them into instances for a mirror. Start with {@code SitePodFollower}. */
@NullMarked
package dev.muster.sync.kubernetes;

import org.jspecify.annotations.NullMarked;
