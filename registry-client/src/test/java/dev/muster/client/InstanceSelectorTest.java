// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InstanceSelectorTest {
    private record Sample(String id, String version, String zone, Map<String, String> metadata) {}

    private record Cases(List<Sample> instances, Map<String, List<String>> selected, Map<String, String> refused) {}

    @Test
    void selectorPassesTheCasesOfAllClients() throws IOException {
        Cases cases = new Gson()
                .fromJson(Files.readString(Path.of("../proto/src/test/resources/selector-cases.json")), Cases.class);
        List<ServiceInstance> all = cases.instances().stream()
                .map(each -> ServiceInstance.of("orders", each.id())
                        .version(each.version())
                        .zone(each.zone())
                        .metadata(each.metadata()))
                .toList();
        ServiceSnapshot list = new ServiceSnapshot("default", "orders", new Position(1, 1, 1), all, all, true);

        cases.selected().forEach((selector, ids) -> {
            ServiceSnapshot selected = InstanceSelector.parse(selector).select(list);
            assertThat(selected.serving())
                    .as(selector)
                    .isEqualTo(selected.all())
                    .extracting(ServiceInstance::id)
                    .isEqualTo(ids);
            assertThat(selected.fromDisk()).isTrue();
        });
        cases.refused()
                .forEach((selector, reason) -> assertThatThrownBy(() -> InstanceSelector.parse(selector))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(reason));
    }
}
