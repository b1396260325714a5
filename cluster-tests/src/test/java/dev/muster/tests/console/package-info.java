// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the web console in a real browser. Start here: {@link dev.muster.tests.console.ConsoleTest}.
 *
 * <p>{@code ConsolePagesTest} checks each page in Chromium: on a phone, with 20,000 services, with Back and Forward,
 * and for accessibility (docs/reference/console.md#accessibility). Add new pages to {@code ConsolePages}.
 *
 * <p>One command takes the pictures of the manual (docs/operating/console.md). It starts three nodes and plays a day of
 * an invented shop by moving their clocks. It needs Chromium and a C compiler, and uses the font Inter if that is
 * installed.
 *
 * <pre>{@code
 * ./mvnw -pl cluster-tests -am package -Dtest.tags=nightly -Dtest=ConsolePicturesTest#manual \
 *   -Dmuster.screenshots=../docs/images -Dsurefire.failIfNoSpecifiedTests=false
 * }</pre>
 *
 * <p>The same command with {@code -Dtest.tags=system -Dtest=ConsoleLeakTest} takes the pictures of a unit.
 * {@code ConsolePicturesTest#allPages} writes each page in both themes and at 360 px to
 * {@code cluster-tests/target/console}.
 */
@NullMarked
package dev.muster.tests.console;

import org.jspecify.annotations.NullMarked;
