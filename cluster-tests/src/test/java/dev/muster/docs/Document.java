// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A Markdown file of the repository. Immutable.
 *
 * @param file the path
 * @param text the content
 */
record Document(Path file, String text) {
    private static final Pattern FENCE = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
    private static final Pattern CODE = Pattern.compile("`([^`\\n]+)`");
    private static final Pattern LINK = Pattern.compile("(?:\\]\\(| src=\"| srcset=\")([^)\"\\s]+)[)\"]");
    private static final Pattern HEADING = Pattern.compile("(?m)^(#+) (.*)$");
    private static final Pattern REFERENCE = Pattern.compile("`((?:[a-z]+\\.)*[A-Z]\\w*#[a-z]\\w*)`");

    /** The placeholder with which documents explain the notation of references. */
    private static final String NOTATION = "Class#method";

    /** Reads a document. The name is its path in the repository. */
    static Document of(String name) {
        return of(Repository.path(name));
    }

    static Document of(Path file) {
        return new Document(file, Repository.read(file));
    }

    /** Returns the fenced blocks of a language, without the fences. */
    List<String> blocks(String language) {
        return FENCE.matcher(text)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** Returns the text without fenced blocks. */
    String prose() {
        return FENCE.matcher(text).replaceAll("");
    }

    /** Returns the anchors of the headings. */
    List<String> anchors() {
        return HEADING.matcher(prose())
                .results()
                .map(heading -> heading.group(2)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w\\- ]", "")
                        .replace(' ', '-'))
                .toList();
    }

    /** Returns the lines of the first table below this heading of the second level, without the delimiter row. */
    List<String> table(String heading) {
        return prose().lines()
                .dropWhile(line -> !line.equals("## " + heading))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .filter(line -> !line.startsWith("|---"))
                .toList();
    }

    List<String> links() {
        return groups(LINK, prose());
    }

    /** Returns the texts between backticks. */
    static List<String> code(String part) {
        return groups(CODE, part);
    }

    /**
     * Returns the references to methods, each {@code Class#method}. The class may have a part of its package as a
     * prefix.
     */
    static List<String> references(String part) {
        List<String> found = new ArrayList<>(groups(REFERENCE, part));
        found.remove(NOTATION);
        return found;
    }

    private static List<String> groups(Pattern pattern, String part) {
        return pattern.matcher(part).results().map(match -> match.group(1)).toList();
    }

    @Override
    public String toString() {
        return Repository.name(file);
    }
}
