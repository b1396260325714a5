// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bridge.ClientView;
import dev.muster.bridge.States;
import dev.muster.memory.BoundedCache;
import dev.muster.v1.Instance;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EurekaListsTest {
    /** py-eureka-client skips a list of changes whose version and hash code are those of the last one, from whichever node. */
    @ParameterizedTest
    @EnumSource(EurekaFormat.class)
    void versionChangesWithTheInstancesAndIsTheSameOnAllNodes(EurekaFormat form) {
        String first = versionAndHashCode(form, "o1", 80);

        assertThat(first).containsPattern("versions__delta\\W+\\d+").contains("UP_1_");
        assertThat(versionAndHashCode(form, "o1", 80)).isEqualTo(first);
        assertThat(versionAndHashCode(form, "o2", 80)).as("replaced").isNotEqualTo(first);
        assertThat(versionAndHashCode(form, "o1", 81)).as("moved").isNotEqualTo(first);
    }

    private static String versionAndHashCode(EurekaFormat form, String id, int port) {
        Instance instance = States.instance("orders", id, "10.0.0.5", port).build();
        String list = new EurekaLists(() -> 0, new BoundedCache(() -> 32 << 20))
                .get(new ClientView(States.of(List.of(instance)), ""), "default", form, false)
                .join()
                .body()
                .collect(Long.MAX_VALUE)
                .orElseThrow()
                .toStringUtf8();
        return list.substring(0, list.indexOf("ORDERS"));
    }
}
