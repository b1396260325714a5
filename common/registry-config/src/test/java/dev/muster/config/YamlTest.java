// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.schema.CoreSchema;

final class YamlTest {
    @Test
    void tabsBetweenWordsAreSpaces() throws Exception {
        assertThat(text("a:\tb\n")).isEqualTo("{a: b}");
        assertThat(text("a:\t\t b\t# tab\nc:\t'x\ty'\n")).isEqualTo("{a: b, c: x\ty}");
        assertThat(text("a:\n  b:\t1\n  c:\n    -\td: 2\n")).isEqualTo("{a: {b: 1, c: [{d: 2}]}}");
        assertThat(text("\t# comment\n\t\na:\tü\r\nb:\t|\r\n  keeps\ttabs\r\n")).isEqualTo("{a: ü, b: keeps\ttabs\n}");
        assertThat(text("a:\t1\n".repeat(3) + "𝄞:\t2\n")).isEqualTo("{a: 1, a: 1, a: 1, 𝄞: 2}");
        assertThat(text("a: b\n\t\n  c\nd:\n-\t- e\n")).isEqualTo("{a: b\nc, d: [[e]]}");
        assertThat(Yaml.read("")).isEmpty();
    }

    @Test
    void mistakesAreOneLineThatNamesTheCause() {
        assertRefusal("a:\n\tb: 1\n", 2, "not YAML: a tab indents this line (expected: spaces)");
        assertRefusal("a:\n  \t b: 1\n", 2, "not YAML: a tab indents this line (expected: spaces)");
        assertRefusal("a: 1\nb: \u0007\n", 2, "not YAML: the character U+0007 is not allowed");
        assertRefusal("a: 1\nb:\u00a02\nc: 3\n", 2, "not YAML: a non-breaking space, U+00A0 (expected: a space)");
        assertRefusal("a: 1\nb: c: d\n", 2, "not YAML: mapping values are not allowed here");
    }

    @Test
    void characterOfTwoUnitsIsReadAtTheEndOfTheBufferOfTheParser() throws Exception {
        for (int before = 1_015; before < 1_030; before++) {
            String value = "x".repeat(before) + "🚀";
            assertThat(text("a: " + value)).isEqualTo("{a: " + value + "}");
            assertThat(text(readAll("a: " + value).get(0))).isEqualTo("{a: " + value + "}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b: \"\\UFFFFFFFF\"", "b: \"\\U00110000\"", "b: !%20 c", "b: \"\\x"})
    void eachFailureOfTheParserIsARefusalWithItsLine(String line) {
        String yaml = "a: 1\n" + line;
        for (ThrowingCallable reading : List.<ThrowingCallable>of(() -> Yaml.read(yaml), () -> readAll(yaml))) {
            assertThatThrownBy(reading)
                    .hasMessageStartingWith("not YAML: ")
                    .isInstanceOfSatisfying(
                            UnreadableFileException.class,
                            refusal -> assertThat(refusal.line()).isEqualTo(2));
        }
    }

    @Test
    void deepNestingIsRefusedBeforeTheStackOverflows() {
        assertRefusal("a: 1\nb: " + "[".repeat(50_000), 2, "not YAML: too deep (expected: up to 100 levels)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: [1, {b: [[], [c]]}, 'ü€', '', {}]",
                "- &a {b: {c: 1}, d: &e 2}\n- *a\n- {<<: *a, d: 3, f: *e}\n- {<<: [{g: 4}, *a]}",
                "<<: {a: &list [{b: 1}, 2]}\nc: *list\nd: [*list]",
                "word"
            })
    void packedDocumentsHaveTheValuesOfComposedOnes(String yaml) throws Exception {
        LoadSettings merging =
                LoadSettings.builder().setSchema(new CoreSchema()).build();
        String composed = text(new Compose(merging).composeString(yaml).orElseThrow());

        assertThat(readAll(yaml + "\n---\n" + yaml)).map(YamlTest::text).containsExactly(composed, composed);
    }

    @Test
    void repeatedBlocksAreNotCopied() throws Exception {
        StringBuilder bomb = new StringBuilder("a0: &a0 {x: y}\n");
        for (int i = 1; i < 60; i++) {
            bomb.append("a%d: &a%d {p: *a%d, q: {<<: *a%d}}\n".formatted(i, i, i - 1, i - 1));
        }

        assertThat(((MappingNode) readAll(bomb.toString()).get(0)).getValue()).hasSize(60);
        List<Node> items = ((SequenceNode) readAll("[&a {b: c}, *a, *a]").get(0)).getValue();
        assertThat(items.get(1)).isSameAs(items.get(2));
    }

    private static List<Node> readAll(String yaml) throws IOException {
        return Yaml.readAll(new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8)));
    }

    private static void assertRefusal(String yaml, int line, String message) {
        UnreadableFileException refusal = catchThrowableOfType(UnreadableFileException.class, () -> Yaml.read(yaml));
        assertThat(refusal).hasMessage(message);
        assertThat(refusal.line()).isEqualTo(line);
    }

    private static String text(String yaml) throws UnreadableFileException {
        Optional<Node> root = Yaml.read(yaml);
        return text(root.orElseThrow());
    }

    private static String text(Node node) {
        if (node instanceof MappingNode mapping) {
            return "{"
                    + String.join(
                            ", ",
                            mapping.getValue().stream()
                                    .map(pair -> text(pair.getKeyNode()) + ": " + text(pair.getValueNode()))
                                    .toList())
                    + "}";
        }
        return node instanceof SequenceNode list
                ? "["
                        + String.join(
                                ", ",
                                list.getValue().stream().map(YamlTest::text).toList()) + "]"
                : ((ScalarNode) node).getValue();
    }
}
