// SPDX-License-Identifier: Apache-2.0
/**
 * Detects leaks and GC overhead from series of heap measurements, without clock or I/O. Start here: {@link
 * dev.muster.keeper.heap.LeakDetector} and {@link dev.muster.keeper.heap.GcOverhead}.
 *
 * <h2>Thresholds</h2>
 *
 * <ul>
 *   <li><b>Futile collections</b> ({@code GcOverhead}): the heap stays 90% full, and at least 5 full collections take
 *       80% of at least 10 s.
 *   <li><b>The same at a hang or an exit</b> ({@code GcOverhead}): 3 full collections, 50% of 1 s.
 *   <li><b>Request a histogram</b> ({@code LeakDetector}): 65% retained and 2% more than before, or earlier growth
 *       predicts 77%; the previous histogram is at least 4 s, and ten times its pause, in the past.
 *   <li><b>A histogram above 1 GiB or after a pause of 3 s</b> ({@code PauseLimit}): also needs a high-water mark: the
 *       lowest heap usage of the last 10 s is 5% above that at all earlier histograms (15% after growth by soft
 *       references), or the last histogram had the most live data so far. While data grows, the minimum interval is
 *       twice the last pause.
 *   <li><b>The same above 8 GiB or after a pause of 10 s</b> ({@code PauseLimit}): needs a full collection of the JVM
 *       itself at 77%, which permits a histogram of any heap.
 *   <li><b>Growth</b> ({@code LeakDetector}): live data exceeds its peak by 1% of the heap, with less than one new soft
 *       reference for each 2% of growth.
 *   <li><b>Leak</b> ({@code LeakDetector}): repeated growth by 5% in all, at no less than half the previous pace, 77%
 *       live, and full within 2 minutes; or 90% live and growth three times, in a row or in a third of the histograms
 *       with more data.
 *   <li><b>Certain leak</b> ({@code LeakDetector}): 88% live. Below that, each further histogram confirms or withdraws
 *       the leak.
 *   <li><b>Start over</b> ({@code LeakDetector}): the heap falls 5% below the peak. After growth by soft references,
 *       early detection ends for this JVM.
 * </ul>
 *
 * <p>{@code EarlyDetectionTest} prints the time between the report and the error for each collector.
 * {@code LargeHeapTest} does so for G1 with 2 GB, and prints the pauses of healthy JVMs. {@code LeakCheck} takes the
 * histograms; meanwhile, {@code UnitProbes} counts a failed liveness probe as passed.
 */
@NullMarked
package dev.muster.keeper.heap;

import org.jspecify.annotations.NullMarked;
