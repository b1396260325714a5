// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.host.control.Request;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables on a terminal fit its width, or 120 columns if it is narrower. */
final class TerminalTableTest {
    private static final Columns<List<String>> COLUMNS = Columns.<List<String>>none()
            .text("NAME", row -> row.get(0))
            .text("ZONE", row -> row.get(1))
            .text("HASH", row -> row.get(2))
            .text("WHY", row -> row.get(3))
            .details("HASH", "ZONE");

    private final StringWriter data = new StringWriter();
    private final StringWriter messages = new StringWriter();
    private int width = 80;

    @Test
    void tableThatJustFitsIsComplete() {
        list(Format.TABLE, true, "a", "eu", "f".repeat(103), "why");
        assertThat(data.toString().lines()).hasSize(2).allMatch(line -> line.length() == 120);
        assertThat(messages.toString()).isEmpty();
    }

    @Test
    void onlyAsManyDetailsAsNecessaryAreOmitted() {
        list(Format.TABLE, true, "a", "eu", "f".repeat(104), "why");
        assertThat(data.toString()).isEqualTo("NAME  ZONE  WHY\na     eu    why\n");
        assertThat(messages.toString()).isEqualTo("(-w wide shows 1 more column)\n");
    }

    @Test
    void sentenceContinuesInItsColumnBeforeANameIsSplit() {
        String name = "n".repeat(90);
        list(Format.TABLE, true, name, "eu", "f", "the node has not answered within five seconds");
        assertThat(data.toString().lines().skip(1))
                .containsExactly(name + "  the node has not answered", " ".repeat(92) + "within five seconds");
    }

    @Test
    void nameThatIsTooLongContinuesAfterOneOfItsParts() {
        String kind = "k".repeat(110);
        list(Format.TABLE, true, "a", "eu", "f", "client:" + kind);
        assertThat(data.toString().lines().skip(1)).containsExactly("a     client:", "      " + kind);
    }

    @Test
    void wideTerminalIsUsedWhole() {
        width = 200;
        list(Format.TABLE, true, "a", "eu", "f".repeat(183), "why");
        assertThat(data.toString().lines()).hasSize(2).allMatch(line -> line.length() == 200);
    }

    @Test
    void valueWithoutSpacesLosesNoCharacter() {
        String rocket = Character.toString(0x1f680);
        list(Format.TABLE, true, "a", "eu", "f", rocket.repeat(120));
        assertThat(data.toString().lines().skip(1))
                .containsExactly("a     " + rocket.repeat(114), "      " + rocket.repeat(6));
    }

    @ParameterizedTest
    @CsvSource({"TABLE, false", "WIDE, true", "WIDE, false"})
    void pipeAndWideFormatGetAllColumnsOnOneLine(Format format, boolean terminal) {
        String why = "w".repeat(200);
        list(format, terminal, "a", "eu", "f", why);
        assertThat(data.toString()).isEqualTo("NAME  ZONE  HASH  WHY\na     eu    f     " + why + "\n");
        assertThat(messages.toString()).isEmpty();
    }

    @Test
    void laterRowsKeepTheColumnsOfTheHeader() {
        Output.Feed<List<String>> feed = output(Format.TABLE, true).feed(COLUMNS, row -> new JsonFields().toObject());
        feed.add(List.of(List.of("a", "eu", "f", "why")));
        feed.add(List.of(List.of("b", "us", "e", "w".repeat(103))));
        assertThat(data.toString().lines().skip(2))
                .containsExactly("b     us    e     " + "w".repeat(102), " ".repeat(18) + "w");
    }

    @ParameterizedTest
    @CsvSource({
        "TABLE, true, restart",
        "TABLE, false, START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE",
        "WIDE, true, START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE",
        "SIMPLE, true, START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE"
    })
    void incidentKeepsItsIdAndHasAShortTypeOnlyOnATerminal(Format format, boolean terminal, String type) {
        String answer = """
                {"incidents":[{"id":"orders.2","type":"START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE","text":"%s"},
                {"id":"orders.3","type":"OF_A_LATER_RELEASE"}]}""".formatted("word ".repeat(40));

        JsonObject json = JsonParser.parseString(answer).getAsJsonObject();
        IncidentView.print(new Request.Incidents(Optional.empty(), 2).readAnswer(json), json, output(format, terminal));

        assertThat(data.toString())
                .containsPattern("orders.2\\s+" + type + "\\s+word")
                .contains("OF_A_LATER_RELEASE");
    }

    private void list(Format format, boolean terminal, String... row) {
        output(format, terminal).list(COLUMNS, List.of(List.of(row)), Map::of);
    }

    private Output output(Format format, boolean terminal) {
        return new Output(
                format,
                new Console(
                        new PrintWriter(data),
                        new PrintWriter(messages),
                        question -> Optional.empty(),
                        terminal ? OptionalInt.of(width) : OptionalInt.empty()));
    }
}
