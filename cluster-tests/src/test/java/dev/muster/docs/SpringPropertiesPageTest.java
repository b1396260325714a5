// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the reference of Spring properties from the metadata of the starter, and compares it with the page. */
final class SpringPropertiesPageTest {
    private static final Path PAGE = Repository.path("docs/reference/spring-properties.md");
    private static final String REWRITE = "muster.reference.rewrite";

    /** The compiler writes it from the Javadoc of the properties. */
    private static final Path METADATA = Repository.path(
            "integrations/muster-spring-boot-starter/target/classes/META-INF/spring-configuration-metadata.json");

    private static final String INTRODUCTION = """
        # Spring properties

        This page is generated from the definitions of the properties in the [Spring Boot starter](spring.md).

        | Property | Default | Meaning |
        |---|---|---|
        """;

    @Test
    void theReferenceOfPropertiesIsCurrent() throws IOException {
        JsonObject metadata = JsonParser.parseString(Repository.read(METADATA)).getAsJsonObject();
        String generated = metadata.getAsJsonArray("properties").asList().stream()
                .map(property -> row(property.getAsJsonObject()))
                .sorted()
                .collect(Collectors.joining("", INTRODUCTION, ""));
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(PAGE, generated);
        }

        assertThat(generated).contains("| `muster.session-ttl` | `10s` | How").doesNotContain("{@");
        assertThat(PAGE)
                .as("to update the page, run this test with -D%s=true", REWRITE)
                .hasContent(generated);
    }

    private static String row(JsonObject property) {
        boolean isMap = property.get("type").getAsString().startsWith("java.util.Map");
        String name = property.get("name").getAsString() + (isMap ? ".NAME" : "");
        String meaning = sentence(property.get("description").getAsString());
        return "| `" + name + "` | " + defaultOf(property) + " | " + meaning + " |\n";
    }

    private static String defaultOf(JsonObject property) {
        JsonElement value = property.get("defaultValue");
        if (value == null) {
            return "";
        }
        // The processor writes a list as an array, or as one text in brackets.
        String text = value.toString().replaceAll("[\\[\\]\" ]", "");
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private static String sentence(String javadoc) {
        String text = javadoc.replaceAll("\\{@code ([^}]*)}", "`$1`");
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + (text.endsWith(".") ? "" : ".");
    }
}
