// SPDX-License-Identifier: Apache-2.0
/** A client of gRPC for Java that knows nothing of Muster. */
@NullMarked
package dev.muster.bridge.caller;

import org.jspecify.annotations.NullMarked;
