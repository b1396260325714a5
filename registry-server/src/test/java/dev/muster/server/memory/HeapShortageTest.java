// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class HeapShortageTest {
    @Test
    void growingStateIsReportedInStepsWithTheHeapThatItNeeds() {
        List<String> log = new ArrayList<>();
        HeapShortage shortage = new HeapShortage(256L << 20, log::add);

        LongStream.rangeClosed(1, 170).forEach(mib -> shortage.check(mib << 20));

        assertThat(log)
                .hasSize(2)
                .first()
                .isEqualTo("this node may run out of memory: its data takes up to 129 MiB,"
                        + " too much for a heap of 256 MiB; start the node with at least MUSTER_HEAP=576m");
    }
}
