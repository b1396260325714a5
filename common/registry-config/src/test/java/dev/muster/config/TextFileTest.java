// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TextFileTest {
    private static final String TEXT = "first\nGröße €\n";

    @TempDir
    private Path folder;

    @Test
    void theMarkOfAnEncodingIsObeyedAndNotPartOfTheText() throws Exception {
        assertThat(TextFile.decode(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
        for (Charset charset :
                new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE}) {
            assertThat(TextFile.decode(("\ufeff" + TEXT).getBytes(charset)))
                    .as(charset.name())
                    .isEqualTo(TEXT);
        }
        assertThat(TextFile.decode(new byte[0])).isEmpty();
    }

    @Test
    void otherEncodingsAreRefusedWithTheLineAndTheRemedy() {
        UnreadableFileException legacy = refusal(TEXT.replace("€", "").getBytes(StandardCharsets.ISO_8859_1));
        assertThat(legacy).hasMessageStartingWith("not UTF-8: byte 0xf6 (expected: UTF-8); save the file as UTF-8");
        assertThat(legacy.line()).isEqualTo(2);
        assertThat(refusal("node: n1\n".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageStartingWith("not UTF-8: NUL characters, as in UTF-16 without a byte-order mark");
        byte[] half = ("\ufeff" + TEXT).getBytes(StandardCharsets.UTF_16LE);
        assertThat(refusal(Arrays.copyOf(half, half.length - 1))).hasMessageStartingWith("not UTF-16LE");
    }

    @Test
    void whatCannotBeReadIsToldInWords() {
        assertThatThrownBy(() -> TextFile.read(folder.resolve("none"))).hasMessage("there is no such file or folder");
        assertThatThrownBy(() -> TextFile.read(folder)).hasMessage("Is a directory");
    }

    @Test
    void charactersAndLinesAreRightAcrossBlocksAndPieces() throws Exception {
        String text = "ü€🚀\ufeff\n".repeat(3 * LongText.PIECE_CHARS);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);

        assertThat(TextFile.decode(bytes)).isEqualTo(text);
        assertThat(TextFile.decode(text.getBytes(StandardCharsets.UTF_16))).isEqualTo(text);
        bytes[bytes.length - 1] = (byte) 0xff;
        assertThat(refusal(bytes).line()).isEqualTo(3 * LongText.PIECE_CHARS);
    }

    @Test
    void endlessInputIsRefused() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'a';
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                Arrays.fill(target, offset, offset + length, (byte) 'a');
                return length;
            }
        };

        assertThatThrownBy(() -> TextFile.decode(endless)).hasMessage("too large (expected: up to 64 MiB); split it");
    }

    private static UnreadableFileException refusal(byte[] bytes) {
        return catchThrowableOfType(UnreadableFileException.class, () -> TextFile.decode(bytes));
    }
}
