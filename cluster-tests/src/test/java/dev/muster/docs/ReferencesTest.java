// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that the classes, methods and tests that documents mention exist. */
final class ReferencesTest {
    private static final Pattern TYPE_NAME = Pattern.compile("[A-Z][a-z]\\w+");

    /** Documents about the code. Others may name types of other projects. */
    private static final Pattern ABOUT_CODE =
            Pattern.compile("docs/internals/(?:code|design|decisions|ratis|testing)\\.md");

    private static final Pattern CODE_TAG = Pattern.compile("\\{@code ([^{}\\n]+)}");

    private final List<Document> documents =
            Repository.files(".md").stream().map(Document::of).toList();
    private final Names names = new Names();
    private final TestSources tests = new TestSources();

    @Test
    void everyMentionedMethodExists() {
        assertThat(documents.stream().flatMap(document -> Document.references(document.text()).stream()))
                .isNotEmpty()
                .allSatisfy(reference ->
                        assertThat(problem(reference)).as(reference).isNull());
    }

    @Test
    void everyMentionedTypeExists() {
        assertThat(documents.stream()
                        .filter(document ->
                                ABOUT_CODE.matcher(document.toString()).matches())
                        .flatMap(document -> Document.code(document.prose()).stream())
                        .filter(word -> TYPE_NAME.matcher(word).matches()))
                .isNotEmpty()
                .allMatch(names::contains, "is the name of a class, a message or a service");
    }

    /** The comments of packages explain mechanisms, and name classes that they cannot link to. */
    @Test
    void everyNameInTheCommentOfAPackageExists() {
        String code = Repository.files("/package-info.java").stream()
                .flatMap(file -> CODE_TAG.matcher(Repository.read(file)).results())
                .map(tag -> "`" + tag.group(1) + "`")
                .collect(Collectors.joining(" "));

        assertThat(Document.references(code))
                .isNotEmpty()
                .allSatisfy(reference ->
                        assertThat(problem(reference)).as(reference).isNull());
        assertThat(Document.code(code))
                .filteredOn(TYPE_NAME.asMatchPredicate())
                .isNotEmpty()
                .allMatch(names::contains, "is the name of a class, a message or a service");
    }

    @Test
    void wrongNamesAreDetected() {
        assertThat(problem("Registry#apply")).isNull();
        assertThat(problem("LiveView#instances")).as("inherited").isNull();
        assertThat(problem("Registry#applied")).contains("no such method");
        assertThat(problem("Register#apply")).contains("no such class");
        assertThat(problem("ExitCode#number")).contains("which one of");
        assertThat(problem("ReferencesTest#wrongNamesAreDetected")).isNull();
        assertThat(problem("ReferencesTest#aWrongName")).isNotNull();
        assertThat(names.contains("NodeReport")).isTrue();
        assertThat(names.contains("NoSuchName")).isFalse();
    }

    /** Returns what is wrong with a reference, or null if it names a test or a method of exactly one class. */
    private @Nullable String problem(String reference) {
        return tests.has(reference) ? null : names.problem(reference);
    }
}
