// SPDX-License-Identifier: Apache-2.0
/**
 * The program behind {@code .ci/run}. {@link dev.muster.gate.Gate} has the order of the steps.
 *
 * <h2>Rules for each command</h2>
 *
 * <ul>
 *   <li>A run goes on after a failed test. Its summary and its reports are in {@code .ci/target}.
 *   <li>A run compares its reports with the test methods in the sources. It fails if a test has not run, has run at
 *       another level, or has an unknown tag.
 *   <li>A skipped test fails the run. Only without the git history may the mixed versions be skipped.
 *   <li>A class that fails is repeated once, alone, for at most three classes. If it passes then, the run prints it as
 *       flaky, and passes. Never repeated are a class with a test of a guarantee, and a {@code Verdict}, the finding of
 *       a history checker.
 *   <li>The simulation, the chaos tests, the fuzz tests and all other users of {@code Seeds} derive their seeds from
 *       the commit. So each change explores new cases, and a repeated run gets the same seeds. Some tests, such as
 *       {@code RandomPlansTest}, run a fixed series of seeds instead.
 * </ul>
 *
 * <h2>Budgets</h2>
 *
 * <p>The budgets are for two virtual CPUs (Xeon, 2.0 GHz) and a filled Maven cache. The speed of that machine varies by
 * up to 45%, so the gate needs its margin. On a slow day, {@code ./mvnw verify} took 7 to 8.5 minutes from a clean
 * clone.
 *
 * <h2>Tests have fixed levels</h2>
 *
 * <p>All tests take hours on two CPUs, and a gate that takes an hour is not run. So each test has a level, and each
 * command runs the same tests for each change. A defect that only a system or nightly test finds can therefore pass the
 * gate.
 *
 * <p>Rejected: a selection by changed files and remaining time (no list of paths is complete, and no commit is tested
 * as a whole); repeating failed tests in silence (some flaky tests are races of the product).
 *
 * <h2>Interruptions</h2>
 *
 * <p>On the same commit without changes, a repeated release run or nightly run continues with the step that was
 * interrupted. Earlier failures still count.
 */
@NullMarked
package dev.muster.gate;

import org.jspecify.annotations.NullMarked;
