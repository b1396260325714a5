// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Seeds;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConsulTagsTest {
    @Test
    void commasSeparateTags() {
        assertThat(ConsulTags.read(" v1, blue ,,a b,")).containsExactly("v1", "blue", "a b");
        assertThat(ConsulTags.read("")).isEmpty();
    }

    @Test
    void aBackslashMakesACommaPartOfTheTag() {
        assertThat(ConsulTags.read("middlewares=zip\\, office,v1")).containsExactly("middlewares=zip, office", "v1");
        assertThat(ConsulTags.read("a\\\\,b\\\\\\,c")).containsExactly("a\\", "b\\,c");
    }

    @Test
    void otherBackslashesStandForThemselves() {
        assertThat(ConsulTags.read("^a\\.b$,\\\\host\\")).containsExactly("^a\\.b$", "\\\\host\\");
    }

    @Test
    void whatIsWrittenIsRead() {
        Random random = new Random(Seeds.of("test.seed"));
        for (int i = 0; i < 1_000; i++) {
            List<String> tags =
                    Stream.generate(() -> tag(random)).limit(random.nextInt(4)).toList();
            assertThat(ConsulTags.read(ConsulTags.write(tags))).isEqualTo(tags);
        }
    }

    private static String tag(Random random) {
        return random.ints(1 + random.nextInt(5), 0, 4)
                .mapToObj(i -> "a$,\\".substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
