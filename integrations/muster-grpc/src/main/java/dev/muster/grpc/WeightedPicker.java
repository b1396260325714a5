// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Distributes calls in proportion to weights. Each instance has a section of a circle that is as long as its weight, and each call
 * moves on by the same step. The step is coprime to the length of the circle, so a round visits each point once and the shares are
 * exact. The step divides the circle near the golden ratio, so the calls of an instance are spread over the round. With equal
 * weights, the instances take turns. Thread-safe, without locks.
 */
final class WeightedPicker extends SubchannelPicker {
    private static final double GOLDEN_SECTION = (Math.sqrt(5) - 1) / 2;

    private final List<Share> shares;
    /** For each instance, the last point of its section of the circle on which calls are distributed. */
    private final long[] ends;

    private final long length;
    private final long step;
    private final AtomicLong point;

    /** An instance that is ready for calls. Its weight is positive. */
    record Share(SubchannelPicker instance, int weight) {}

    /** Begins at a random point, so that callers do not all begin with the same instance. Needs at least one share. */
    WeightedPicker(List<Share> shares, RandomGenerator random) {
        this.shares = List.copyOf(shares);
        long unit = shares.stream().mapToLong(Share::weight).reduce(0, WeightedPicker::gcd);
        ends = new long[shares.size()];
        long sum = 0;
        for (int i = 0; i < ends.length; i++) {
            sum += shares.get(i).weight() / unit;
            ends[i] = sum - 1;
        }
        length = sum;
        step = stepFor(length);
        point = new AtomicLong(random.nextLong(length));
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        int found = Arrays.binarySearch(ends, point.updateAndGet(last -> (last + step) % length));
        return shares.get(found >= 0 ? found : -found - 1).instance().pickSubchannel(call);
    }

    private static long stepFor(long length) {
        long step = Math.round(length * GOLDEN_SECTION);
        while (gcd(step, length) != 1) {
            step++;
        }
        return step;
    }

    private static long gcd(long a, long b) {
        return b == 0 ? a : gcd(b, a % b);
    }
}
