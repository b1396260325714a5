// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class YamlTreeTest {
    @Test
    void aDocumentBecomesMapsListsAndStrings() throws UnreadableFileException {
        assertThat(YamlTree.read("node: n1   # a comment\ntls: {ca: 5_000}\n"))
                .isEqualTo(Map.of("node", "n1", "tls", Map.of("ca", "5_000")));
        assertThat(YamlTree.read("")).isEqualTo("");
        assertThat(YamlTree.read("- a\n- [b]\n")).isEqualTo(List.of("a", List.of("b")));
    }

    @Test
    void referencesCannotMakeADocumentEndless() {
        assertThatThrownBy(() -> YamlTree.read("&a [*a]")).hasMessageContaining("refers to itself");
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 24; i++) {
            bomb.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> YamlTree.read(bomb.toString())).hasMessageContaining("too large");
    }
}
