// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads text files that users edit. The encoding is UTF-8, or the one that a byte-order mark names: editors on Windows
 * save files that way. The reader rejects other encodings instead of returning wrong characters. Stateless.
 */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private TextFile() {}

    /**
     * Returns the text of a file without its byte-order mark.
     *
     * @throws UnreadableFileException if the file cannot be read, or is not text in a known encoding
     */
    public static String read(Path path) throws UnreadableFileException {
        try {
            return decode(Files.readAllBytes(path));
        } catch (UnreadableFileException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableFileException(0, FileProblem.reason(e), e);
        }
    }

    /** Like {@link #read}, for the content of a file or a stream. */
    public static String decode(byte[] bytes) throws UnreadableFileException {
        Charset charset = charset(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            throw wrongEncoding(charset, text, bytes[in.position()] & 0xff);
        }
        if (text.indexOf('\0') >= 0) {
            throw new UnreadableFileException(
                    line(text.substring(0, text.indexOf('\0'))),
                    "not UTF-8: NUL characters, as in UTF-16 without a byte-order mark (expected: UTF-8); save the file as"
                            + " UTF-8 in your editor",
                    null);
        }
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length >= 2 && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe) {
            return StandardCharsets.UTF_16LE;
        }
        return bytes.length >= 2 && bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }

    private static UnreadableFileException wrongEncoding(Charset charset, String before, int wrong) {
        return new UnreadableFileException(
                line(before),
                String.format(
                        "not %s: byte 0x%02x (expected: UTF-8); save the file as UTF-8 in your editor, or convert it"
                                + " with iconv",
                        charset, wrong),
                null);
    }

    private static int line(String before) {
        return 1 + (int) before.chars().filter(each -> each == '\n').count();
    }
}
