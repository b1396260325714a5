// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the links and the paths of scripts in all documents. */
final class LinksTest {
    private static final Pattern EXTERNAL = Pattern.compile("(?:https?|mailto):.*");
    private static final Pattern SCRIPT =
            Pattern.compile("(?:^|[ (`])(?:\\./)?(deploy/[a-z.]+|\\.ci/(?:run|install))(?=[ `)\"\\n]|$)");

    private final List<Document> documents =
            Repository.files(".md").stream().map(Document::of).toList();

    @Test
    void everyLinkIsValid() {
        assertThat(documents)
                .isNotEmpty()
                .allSatisfy(document -> assertThat(document.links().stream()
                                .filter(link -> !EXTERNAL.matcher(link).matches()))
                        .as(document.toString())
                        .allMatch(link -> isValid(document, link)));
    }

    @Test
    void everyMentionedScriptIsExecutable() {
        assertThat(documents.stream()
                        .flatMap(document -> SCRIPT.matcher(document.text()).results()))
                .isNotEmpty()
                .extracting(match -> match.group(1))
                .allMatch(script -> Files.isExecutable(Repository.path(script)));
    }

    private static boolean isValid(Document from, String link) {
        int hash = link.indexOf('#');
        String name = hash < 0 ? link : link.substring(0, hash);
        Path target =
                name.isEmpty() ? from.file() : from.file().resolveSibling(name).normalize();
        return Files.exists(target)
                && (hash < 0 || Document.of(target).anchors().contains(link.substring(hash + 1)));
    }
}
