// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.memory.BoundedCache;
import dev.muster.response.Body;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextCacheTest {
    private final TextCache cache = new TextCache(new BoundedCache(() -> 32 << 20));
    private int created;

    @ParameterizedTest
    @CsvSource({
        "8000, 0, 0, 5000",
        "0, 8000, 0, 5000",
        "0, 0, 1000, 1000",
        "0, 0, 0, 100000",
    })
    void emptyListsAlsoFillTheCache(int nameChars, int namespaceChars, int tags, int lists) {
        ConsulQuery query = new ConsulQuery(
                "dc1", "n".repeat(namespaceChars), 0, Duration.ZERO, false, Collections.nCopies(tags, "t"), false);
        String name = "s".repeat(nameChars);
        for (int i = 0; i < lists; i++) {
            get(query, i + name);
        }

        get(query, (lists - 1) + name);
        assertThat(created).as("the newest list is kept").isEqualTo(lists);
        get(query, 0 + name);
        assertThat(created).as("the oldest one is not").isEqualTo(lists + 1);
    }

    private void get(ConsulQuery query, String name) {
        var _ = cache.get(
                new TextCache.Key(ConsulLists.HEALTH, query, name, List.of()), new TextCache.Version(1, 1), () -> {
                    created++;
                    return Body.of("[]");
                });
    }
}
