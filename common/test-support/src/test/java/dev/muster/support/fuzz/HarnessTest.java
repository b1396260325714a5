// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.support.Verdict;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The seed is fixed, because each test needs the harness to find its fault. */
final class HarnessTest {
    @TempDir
    private Path folder;

    @Test
    void refusalIsOnlyTheClassThatIsNamed() {
        Parser number = Parser.ofText("number", text -> Integer.parseInt(text) > 0)
                .refusingWith(IllegalArgumentException.class)
                .samples("12");
        assertThatThrownBy(damaging(number))
                .isInstanceOf(Verdict.class)
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThat(folder.resolve("number")).exists();

        assertThatCode(damaging(number.refusingWith(NumberFormatException.class)))
                .doesNotThrowAnyException();
    }

    @Test
    void sampleHasToBeValid() {
        assertThatThrownBy(damaging(Parser.ofText("empty", String::isEmpty).samples("a")))
                .hasRootCauseMessage("a sample is refused");
    }

    @Test
    void stretchedInputRevealsRecursion() {
        Parser nested = Parser.ofText("nested", text -> depth(text, 0) > 0)
                .upTo(1 << 20)
                .samples("[[[[");
        assertThatThrownBy(damaging(nested)).hasCauseInstanceOf(StackOverflowError.class);
    }

    @Test
    void findingThatAllocatesTooMuchFails() {
        Parser copying = Parser.ofBytes("copying", input -> {
                    long copied = 0;
                    for (int i = 0; i < input.length; i++) {
                        copied += input.clone().length;
                    }
                    return copied > 0;
                })
                .rounds(0)
                .samples("a")
                .findings("a".repeat(24_000));
        assertThatThrownBy(damaging(copying)).rootCause().hasMessageContaining("MiB (expected: at most 512)");
    }

    private ThrowingCallable damaging(Parser parser) {
        return () -> Fuzz.damage(parser, 1, 10, folder);
    }

    private static int depth(String text, int at) {
        return at < text.length() && text.charAt(at) == '[' ? 1 + depth(text, at + 1) : 0;
    }
}
