// SPDX-License-Identifier: Apache-2.0
/** An application that is deployed as one jar. */
@NullMarked
package dev.muster.packaged;

import org.jspecify.annotations.NullMarked;
