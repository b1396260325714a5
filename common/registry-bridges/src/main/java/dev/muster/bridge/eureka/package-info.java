// SPDX-License-Identifier: Apache-2.0
/**
 * The REST API of Eureka, as far as its clients use it. Start with {@link dev.muster.bridge.eureka.EurekaBridge}.
 */
@NullMarked
package dev.muster.bridge.eureka;

import org.jspecify.annotations.NullMarked;
