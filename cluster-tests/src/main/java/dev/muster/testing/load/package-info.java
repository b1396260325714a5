// SPDX-License-Identifier: Apache-2.0
/**
 * A program that uses all features of the client and prints each call. It depends only on the JDK and on the client API
 * of the previous release, so that it runs with the clients of both. Start here:
 * {@link dev.muster.testing.load.LoadProcess}.
 */
@NullMarked
package dev.muster.testing.load;

import org.jspecify.annotations.NullMarked;
