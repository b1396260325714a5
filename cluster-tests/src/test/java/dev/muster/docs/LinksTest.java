// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links and the paths of scripts in all documents, and the pages that other files name. */
final class LinksTest {
    private static final Pattern EXTERNAL = Pattern.compile("(?:https?|mailto):.*");
    private static final Pattern SCRIPT =
            Pattern.compile("(?:^|[ (`])(?:\\./)?(deploy/[a-z.]+|\\.ci/(?:run|install))(?=[ `)\"\\n]|$)");

    private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(?:#[\\w-]+)?");
    private static final Pattern SOURCE =
            Pattern.compile(".*\\.(?:java|proto|js|ts|py|html|sh|xml|ya?ml|example|service)|.*/Dockerfile|\\.ci/\\w+");

    /** It is at the top of the distribution, and its links start there. */
    private static final Path ARCHIVE_README = Repository.path("deploy/src/main/dist/README.md");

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
    void manualLinksOnlyToWhatTheDistributionHas() {
        assertThat(documents)
                .filteredOn(document -> isDistributed(document.file()))
                .isNotEmpty()
                .allSatisfy(document -> assertThat(document.links())
                        .as(document.toString())
                        .allMatch(link -> EXTERNAL.matcher(link).matches() || isDistributed(target(document, link))));
    }

    @Test
    void indexLinksToEveryPage() {
        Document index = Document.of("docs/README.md");
        List<Path> linked =
                index.links().stream().map(link -> target(index, link)).toList();

        assertThat(documents.stream().map(Document::file))
                .filteredOn(file -> file.startsWith(Repository.path("docs")) && !linked.contains(file))
                .containsExactly(index.file());
    }

    @Test
    void everyPageThatCodeScriptsAndAlertsNameExists() {
        Document top = Document.of("README.md");
        List<String> sources = Repository.files("").stream()
                .map(Repository::name)
                .filter(name -> SOURCE.matcher(name).matches() && !name.contains("/resources/released/"))
                .filter(name -> Repository.read(Repository.path(name)).contains("docs/"))
                .toList();

        assertThat(sources)
                .contains("deploy/monitoring/alerts.yml", ".ci/run")
                .allSatisfy(name -> assertThat(PAGE.matcher(Repository.read(Repository.path(name)))
                                .results()
                                .map(MatchResult::group))
                        .allMatch(link -> isValid(top, link)));
    }

    @Test
    void everyAlertNamesAPage() {
        String rules = Repository.read(Repository.path("deploy/monitoring/alerts.yml"));

        assertThat(Stream.of(rules.split("- alert: ", -1)).skip(1))
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(rule).containsPattern("manual: " + PAGE.pattern()));
    }

    @Test
    void everyMentionedScriptIsExecutable() {
        assertThat(documents.stream()
                        .flatMap(document -> SCRIPT.matcher(document.text()).results()))
                .isNotEmpty()
                .extracting(match -> match.group(1))
                .allMatch(script -> Files.isExecutable(Repository.path(script)));
    }

    private static boolean isDistributed(Path file) {
        return file.startsWith(Repository.path("docs"))
                || file.equals(Repository.path("CHANGELOG.md"))
                || file.equals(ARCHIVE_README);
    }

    private static Path target(Document from, String link) {
        String name = link.split("#", -1)[0];
        Path place = from.file().equals(ARCHIVE_README) ? Repository.path("README.md") : from.file();
        return name.isEmpty() ? from.file() : place.resolveSibling(name).normalize();
    }

    private static boolean isValid(Document from, String link) {
        int hash = link.indexOf('#');
        Path target = target(from, link);
        return Files.exists(target)
                && (hash < 0 || Document.of(target).anchors().contains(link.substring(hash + 1)));
    }
}
