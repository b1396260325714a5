// SPDX-License-Identifier: Apache-2.0
/** A registry for tests with JUnit. Start here: {@link dev.muster.junit.MusterExtension}. */
@NullMarked
package dev.muster.junit;

import org.jspecify.annotations.NullMarked;
