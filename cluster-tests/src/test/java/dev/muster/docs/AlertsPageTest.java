// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Generates the reference of alerts from the rules for Prometheus, and compares it with the page. */
final class AlertsPageTest {
    private static final Path PAGE = Repository.path("docs/reference/alerts.md");
    private static final String REWRITE = "muster.reference.rewrite";

    /** An action of a template, or a block from {@code with} to {@code end}. The group is its first variable. */
    private static final Pattern ACTION =
            Pattern.compile("\\{\\{ (?:with |or )?\\$(?:labels\\.)?(\\w+)[^}]*}}(?:\\{\\{ \\. }}.*?\\{\\{ end }})?");

    private static final Pattern COMMAND = Pattern.compile("(?<!\\w)'([^']+)'(?!\\w)");

    private static final String INTRODUCTION = """
        # Alerts

        This page is generated from `monitoring/alerts.yml` of the distribution. [Monitoring](../operating/monitoring.md) explains
        how to load these rules into Prometheus. In a message, words such as JOB and VALUE stand for the labels and the value
        of the alert.
        """;

    @Test
    void theReferenceOfAlertsIsCurrent() throws IOException {
        Object file = new Load(LoadSettings.builder().build())
                .loadFromString(Repository.read(Repository.path("deploy/monitoring/alerts.yml")));
        String generated = ((List<?>) field(file, "groups"))
                .stream()
                        .flatMap(group -> ((List<?>) field(group, "rules")).stream())
                        .map(AlertsPageTest::section)
                        .collect(Collectors.joining("", INTRODUCTION, ""));
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(PAGE, generated);
        }

        assertThat(generated).contains("\n## MusterDown\n", "`muster status`").doesNotContain("{{");
        assertThat(PAGE)
                .as("to update the page, run this test with -D%s=true", REWRITE)
                .hasContent(generated);
    }

    private static String section(Object rule) {
        Object annotations = field(rule, "annotations");
        Object duration = ((Map<?, ?>) rule).get("for");
        String manual = field(annotations, "manual").toString();
        return """

            ## %s

            **%s**

            %s See [%s](../%s).

            The severity is %s. The alert fires %s:

            ```promql
            %s
            ```
            """.formatted(
                        field(rule, "alert"),
                        prose(field(annotations, "summary")),
                        prose(field(annotations, "description")),
                        title(manual),
                        manual.substring("docs/".length()),
                        field(field(rule, "labels"), "severity"),
                        duration == null ? "as soon as this holds" : "when this has held for " + duration,
                        field(rule, "expr").toString().strip());
    }

    private static String title(String link) {
        String text = Document.of(link.split("#", -1)[0]).text();
        return text.substring("# ".length(), text.indexOf('\n'));
    }

    private static String prose(Object template) {
        // In a message, the unit completes a value such as 20Mi.
        String text = ACTION.matcher(template.toString().replace("}}B ", "}} bytes "))
                .replaceAll(action -> action.group(1).toUpperCase(Locale.ROOT));
        return COMMAND.matcher(text).replaceAll("`$1`");
    }

    private static Object field(Object mapping, String key) {
        return Objects.requireNonNull(((Map<?, ?>) mapping).get(key), key);
    }
}
