// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.replay.PastRules;
import dev.muster.internal.v1.Command;
import dev.muster.reserved.FeatureLevels;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PastRulesTest {
    /** A level in a comparison with a number. The compiler inlines constants, so the classes would not show that. */
    private static final Pattern COMPARISON = Pattern.compile("(?i)level(\\(\\))? *(<|>|<=|>=|==|!=) *[1-9]");

    @Test
    void theFloorHasAllRules() throws ReflectiveOperationException {
        PastRules floor = PastRules.at(FeatureLevels.FLOOR);

        assertThat(Command.OpCase.values()).allMatch(floor::has);
        for (Method method : PastRules.class.getDeclaredMethods()) {
            if (method.getReturnType() == boolean.class && method.getParameterCount() == 0) {
                assertThat(method.invoke(floor)).as(method.getName()).isEqualTo(true);
            }
        }
    }

    @Test
    void noOtherClassOfANodeComparesLevels() throws IOException {
        for (String module : List.of("registry-core", "registry-server", "common/registry-bridges")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(COMPARISON.matcher(Files.readString(file)).find())
                            .as("%s compares a level", file)
                            .isEqualTo(file.endsWith("PastRules.java"));
                }
            }
        }
    }
}
