// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses YAML and reports each failure of the parser in one line.
 *
 * <p>SnakeYAML Engine rejects a tab in some places where it only separates, as after the dash of a list. Its exception has a position
 * at or behind the tab. This class replaces that tab by a space and parses again. A tab that indents a block stays an error, because
 * its width is undefined. Stateless.
 *
 * <p>Guessing the width of such a tab could start a node with other settings than the file seems to have.
 *
 * <p>This class words its own error messages. Those of the parser are not enough, because they can name the line after the error.
 */
public final class Yaml {
    /** Maximum number of tabs that are replaced, because each costs one more parse. */
    private static final int MAX_REPLACED_TABS = 1_000;

    /**
     * A non-breaking space where YAML requires a space. Text that was copied from a web page or a word processor
     * contains it.
     */
    private static final Pattern NON_BREAKING_SPACE = Pattern.compile("^\\s*\u00a0|:\u00a0");

    private static final Pattern JSON_START = Pattern.compile("\\s*+\\{");
    private static final Pattern NEXT_DOCUMENT = Pattern.compile("\n---");

    private Yaml() {}

    /**
     * Parses a document and returns its root node, or nothing if the document has no content.
     *
     * @throws UnreadableFileException if the text is not YAML; the exception contains the line number
     */
    public static Optional<Node> read(String text) throws UnreadableFileException {
        LoadSettings settings = LoadSettings.builder().build();
        return parse(LongText.of(text), settings, parser -> new Composer(settings, parser).getSingleNode());
    }

    /**
     * Parses a {@link TextFile} with any number of documents, and returns their root nodes. Resolves merge keys ({@code <<}). The
     * documents and their lists are {@link PackedNodes}: a caller needs little memory if it takes one item at a time. The caller closes
     * the stream, and has to bound the depth to which it follows references.
     *
     * @throws UnreadableFileException if the content is too large, or not YAML; the exception contains the line number
     */
    public static List<Node> readAll(InputStream input) throws IOException {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setCodePointLimit(Integer.MAX_VALUE)
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        LongText text = TextFile.decode(input);
        if (isJson(text)) {
            indentWithSpaces(text);
        }
        return parse(text, settings, parser -> new PackingComposer(settings, parser).documents());
    }

    private static boolean isJson(LongText text) {
        return JSON_START.matcher(text).lookingAt()
                && !NEXT_DOCUMENT.matcher(text).find();
    }

    /** Replaces indenting tabs with spaces. Indentation has no meaning in JSON, so editors use tabs for it, which YAML forbids. */
    private static void indentWithSpaces(LongText text) {
        boolean indents = true;
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            indents = each == '\n' || each == '\r' || (indents && isBlank(each));
            if (indents && each == '\t') {
                text.setCharAt(i, ' ');
            }
        }
    }

    private static <T> T parse(LongText text, LoadSettings settings, Function<Parser, T> composition)
            throws UnreadableFileException {
        for (int tabs = 0; ; tabs++) {
            StreamReader reader = new StreamReader(settings, text.reader());
            try {
                return composition.apply(new BoundedParser(new ParserImpl(settings, reader)));
            } catch (MarkedYamlEngineException e) {
                int tab = findTab(text, e.getProblemMark())
                        .or(() -> findTab(text, e.getContextMark()))
                        .orElse(-1);
                if (tab < 0 || tabs == MAX_REPLACED_TABS) {
                    throw problem(e, text);
                }
                if (isIndentation(text, tab)) {
                    throw new UnreadableFileException(
                            text.lineAt(tab), "not YAML: a tab indents this line (expected: spaces)", e);
                }
                text.setCharAt(tab, ' ');
            } catch (ReaderException e) {
                throw new UnreadableFileException(
                        text.lineAt(Character.offsetByCodePoints(text, 0, e.getPosition())),
                        String.format("not YAML: the character U+%04X is not allowed", e.getCodePoint()),
                        e);
            } catch (YamlEngineException e) {
                throw new UnreadableFileException(0, "not YAML: " + oneLine(String.valueOf(e.getMessage())), e);
            } catch (RuntimeException | StackOverflowError e) {
                // The parser does not check all input, for instance the number in an escape.
                throw new UnreadableFileException(
                        reader.getLine() + 1,
                        "not YAML: the parser fails with " + oneLine(e.toString())
                                + " (expected: YAML 1.2); check the escapes and tags of this line",
                        e);
            }
        }
    }

    /** Returns the index of the tab at a mark, or of the last one in the white space before it. */
    private static Optional<Integer> findTab(LongText text, Optional<Mark> mark) {
        if (mark.isEmpty()) {
            return Optional.empty();
        }
        int position = Character.offsetByCodePoints(text, 0, mark.get().getIndex());
        for (int i = Math.min(position, text.length() - 1); i >= 0; i--) {
            if (text.charAt(i) == '\t') {
                return Optional.of(i);
            }
            if (i < position && !Character.isWhitespace(text.charAt(i))) {
                break;
            }
        }
        return Optional.empty();
    }

    private static boolean isIndentation(CharSequence text, int tab) {
        int before = tab;
        while (before > 0 && isBlank(text.charAt(before - 1))) {
            before--;
        }
        int after = tab;
        while (after < text.length() && isBlank(text.charAt(after))) {
            after++;
        }
        boolean startsLine = before == 0 || text.charAt(before - 1) == '\n';
        boolean hasNoContent = after == text.length() || "#\r\n".indexOf(text.charAt(after)) >= 0;
        return startsLine && !hasNoContent;
    }

    private static boolean isBlank(char each) {
        return each == ' ' || each == '\t';
    }

    private static UnreadableFileException problem(MarkedYamlEngineException e, LongText text) {
        String problem = String.valueOf(e.getProblem());
        int line = e.getProblemMark().map(Mark::getLine).orElse(-1) + 1;
        // If the parser does not recognize a key, it reports the line after it.
        for (int suspect = Math.max(1, line - 1); suspect <= line; suspect++) {
            if (new BufferedReader(text.reader())
                    .lines()
                    .skip(suspect - 1L)
                    .findFirst()
                    .filter(NON_BREAKING_SPACE.asPredicate())
                    .isPresent()) {
                return new UnreadableFileException(
                        suspect, "not YAML: a non-breaking space, U+00A0 (expected: a space)", e);
            }
        }
        return new UnreadableFileException(line, "not YAML: " + oneLine(problem), e);
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s+", " ").strip();
    }
}
