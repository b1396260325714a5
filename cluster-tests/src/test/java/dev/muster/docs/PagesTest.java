// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the form of the pages of the manual. */
final class PagesTest {
    private static final int MAX_LINES = 320;
    private static final Pattern TABLE_HEAD = Pattern.compile("(?m)^ *(\\|.*)\\n *\\|[ :]*--");
    private static final Pattern EMPTY_CELL = Pattern.compile("\\| *\\|");

    private static final int MAX_GUIDE_WORDS = 900;

    /** The directories of the guide. Each of their pages has one task. */
    private static final List<String> GUIDE = List.of("docs/using", "docs/operating");

    private final List<Document> pages = Repository.files(".md").stream()
            .filter(file -> file.startsWith(Repository.path("docs")))
            .map(Document::of)
            .toList();

    @Test
    void onlyTheReferenceHasLongPages() {
        assertThat(pages)
                .filteredOn(page -> !page.file().startsWith(Repository.path("docs/reference")))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(page.text().lines().count()).isLessThanOrEqualTo(MAX_LINES));
    }

    @Test
    void everyColumnHasAHeading() {
        assertThat(pages.stream()
                        .flatMap(page ->
                                TABLE_HEAD.matcher(page.prose()).results().map(head -> page + ": " + head.group(1))))
                .isNotEmpty()
                .filteredOn(EMPTY_CELL.asPredicate())
                .isEmpty();
    }

    @Test
    void guidePagesAreShort() {
        assertThat(guide())
                .allSatisfy(page ->
                        assertThat(words(page.text())).as(page.toString()).isLessThanOrEqualTo(MAX_GUIDE_WORDS));
    }

    private List<Document> guide() {
        List<Document> guide = GUIDE.stream().flatMap(this::below).toList();
        assertThat(guide).isNotEmpty();
        return guide;
    }

    private Stream<Document> below(String path) {
        return pages.stream().filter(page -> page.file().startsWith(Repository.path(path)));
    }

    /** Counts like {@code wc -w}. */
    private static int words(String text) {
        return text.strip().split("\\s+", -1).length;
    }
}
