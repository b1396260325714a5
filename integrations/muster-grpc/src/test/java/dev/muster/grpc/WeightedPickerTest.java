// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks the order in which instances get calls. */
final class WeightedPickerTest {
    private final Random random = new Random(1);

    @Test
    void eachRoundHasExactlyTheSharesOfTheWeights() {
        for (int i = 0; i < 200; i++) {
            int[] weights = random.ints(1 + random.nextInt(6), 1, 30).toArray();
            List<Integer> calls = pick(IntStream.of(weights).sum(), weights);
            assertThat(IntStream.range(0, weights.length)
                            .map(each -> Collections.frequency(calls, each))
                            .toArray())
                    .isEqualTo(weights);
        }
    }

    @Test
    void withEqualWeightsTheInstancesTakeTurns() {
        List<Integer> calls = pick(8, 65_535, 65_535, 65_535, 65_535);
        assertThat(calls.subList(0, 4)).containsExactlyInAnyOrder(0, 1, 2, 3).isEqualTo(calls.subList(4, 8));
    }

    @Test
    void theCallsOfAnInstanceAreSpreadOverALongRound() {
        List<Integer> calls = pick(1_000, 60_001, 20_000);
        for (int i = 0; i < calls.size(); i += 20) {
            assertThat(Collections.frequency(calls.subList(i, i + 20), 1)).isBetween(4, 6);
        }
    }

    /** Returns the index of the instance for each call. */
    @SuppressWarnings("NullAway") // The instances do not look at the call.
    private List<Integer> pick(int count, int... weights) {
        List<Integer> calls = new ArrayList<>();
        WeightedPicker picker = new WeightedPicker(
                IntStream.range(0, weights.length)
                        .mapToObj(i -> new WeightedPicker.Share(instance(() -> calls.add(i)), weights[i]))
                        .toList(),
                random);
        for (int i = 0; i < count; i++) {
            var unused = picker.pickSubchannel(null);
        }
        return calls;
    }

    private static SubchannelPicker instance(Runnable onCall) {
        return new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                onCall.run();
                return PickResult.withNoResult();
            }
        };
    }
}
