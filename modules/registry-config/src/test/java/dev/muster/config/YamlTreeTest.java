// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class YamlTreeTest {
    @Test
    void settingsHaveTheirFullNames() throws UnreadableFileException {
        assertThat(YamlTree.settings("""
                node: n1   # a comment
                peers: [n1=a:1, n2=b:2]
                tls: {ca: /ca.pem}
                snapshot:
                  entries: 5_000
                """))
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        "node", "n1", "peers", "n1=a:1,n2=b:2", "tls.ca", "/ca.pem", "snapshot.entries", "5_000"));
        assertThat(YamlTree.settings("")).isEmpty();
        assertThat(YamlTree.read("- a\n- [b]\n")).isEqualTo(List.of("a", List.of("b")));
    }

    @Test
    void referencesCannotMakeADocumentEndless() {
        assertThatThrownBy(() -> YamlTree.read("&a [*a]")).hasMessageContaining("too large");
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 24; i++) {
            bomb.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> YamlTree.read(bomb.toString())).hasMessageContaining("too large");
    }
}
