// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.output.Columns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles two versions of a library, and compares them as {@link RecordedListsTest} compares two releases. */
final class ShapesTest {
    private static final String RELEASED = """
            public class Api {
                public record Point(int x) {}
                public enum Colour { RED, GREEN }
                interface Hidden {}
                public interface Listener extends Hidden { void changed(); }
                public abstract static class Task { protected abstract void run(); }
                public sealed interface Result {}
                public record Done() implements Result {}
                public @interface Option { int size(); }
                enum Internal { ONE }
            }
            """;

    @TempDir
    private static Path folder;

    private static Set<String> recorded = Set.of();

    @BeforeAll
    static void recordTheRelease() throws IOException {
        recorded = shapes(RELEASED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (int x) {}      | (int x, int y) { public Point(int x) { this(x, 0); } } | record Api$Point
            GREEN           | GREEN, BLUE                                            | enum Api$Colour
            RED, GREEN      | GREEN, RED                                             | enum Api$Colour
            void changed(); | void changed(); void closed();                         | abstract Api$Listener
            Hidden {}       | Hidden { void closed(); }                              | abstract Api$Listener
            extends Hidden  | extends Hidden, Runnable                               | abstract Api$Listener
            void run();     | void run(); protected abstract void stop();            | abstract Api$Task
            int size();     | int size(); int count();                               | abstract Api$Option
            enum Internal   | enum Internal implements Result                        | sealed Api$Result
            """)
    void changedShapeFails(String before, String after, String shape) throws IOException {
        assertThat(NameList.SHAPES.broken(recorded, shapes(RELEASED.replace(before, after))))
                .singleElement()
                .asString()
                .startsWith(shape + ":");
    }

    @Test
    void additionsThatBreakNoProgramPass() throws IOException {
        String next = RELEASED.replace("(int x) {}", "(int x) { public int y() { return 0; } }")
                .replace("void changed();", "void changed(); default void closed() {}")
                .replace("int size();", "int size(); int count() default 1;")
                .replace("{ ONE }", "{ ONE, TWO } public record Line(Point end) {}");

        assertThat(NameList.SHAPES.broken(recorded, shapes(next))).isEmpty();
    }

    @Test
    void furtherColumnFails() {
        Columns<String> table = Columns.<String>none().text("NAME", row -> row);
        Set<String> before = Set.of(Shapes.ofTable(table));
        Set<String> after = Set.of(Shapes.ofTable(table.optionalText("NOTE", row -> "")));

        assertThat(NameList.SHAPES.broken(before, after))
                .singleElement()
                .asString()
                .startsWith("columns: NAME");
    }

    private static Set<String> shapes(String source) throws IOException {
        Path module = Files.createTempDirectory(folder, "version");
        String file = Files.writeString(module.resolve("Api.java"), source).toString();
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", "--release=17", "-cp", module.toString(), file))
                .isZero();
        return Shapes.ofTypes(ClassFiles.contents(module), name -> true);
    }
}
