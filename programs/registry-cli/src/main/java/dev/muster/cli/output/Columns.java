// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import dev.muster.config.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The columns of a table with rows of one type. Each column computes two values of a row: a readable one for tables and
 * a raw one for scripts. An empty string stands for a missing value; tables show it as a dash. Immutable: each method
 * returns a copy with an additional column.
 */
public final class Columns<T> {
    private final List<Column<T>> columns;
    private final List<String> details;

    private Columns(List<Column<T>> columns, List<String> details) {
        this.columns = columns;
        this.details = details;
    }

    /** Returns a table definition without columns. */
    public static <T> Columns<T> none() {
        return new Columns<>(List.of(), List.of());
    }

    /** Adds a left-aligned column. */
    public Columns<T> text(String header, Function<? super T, String> value) {
        return with(new Column<>(header, false, false, value, value));
    }

    /** Adds a left-aligned column whose value for scripts differs. */
    Columns<T> text(String header, Function<? super T, String> human, Function<? super T, String> raw) {
        return with(new Column<>(header, false, false, human, raw));
    }

    /**
     * Adds a column that tables show only if at least one row has a value. The output for scripts always contains it.
     */
    public Columns<T> optionalText(String header, Function<? super T, String> value) {
        return with(new Column<>(header, false, true, value, value));
    }

    /** Adds a right-aligned column. */
    public Columns<T> number(String header, Function<? super T, String> value) {
        return with(new Column<>(header, true, false, value, value));
    }

    /** Adds a column with durations: with units in tables, in milliseconds for scripts. */
    public Columns<T> duration(String header, Function<? super T, Optional<Duration>> value) {
        return with(new Column<>(
                header,
                true,
                false,
                row -> value.apply(row).map(DurationText::human).orElse(""),
                row -> value.apply(row).map(Columns::millis).orElse("")));
    }

    /** Adds a column with times in UTC: in seconds in tables, in milliseconds for scripts. */
    public Columns<T> time(String header, Function<? super T, Instant> value) {
        return with(new Column<>(
                header,
                false,
                false,
                row -> seconds(value.apply(row)),
                row -> value.apply(row).toString()));
    }

    /** Marks columns as dispensable. If the table is too wide for the terminal, they are omitted in this order until it fits. */
    Columns<T> details(String... headers) {
        if (!headers().containsAll(List.of(headers))) {
            throw new IllegalArgumentException(List.of(headers) + " (expected: some of " + headers() + ")");
        }
        return new Columns<>(columns, List.of(headers));
    }

    List<String> detailHeaders() {
        return details;
    }

    /** Returns the time in UTC, truncated to seconds. */
    static String seconds(Instant moment) {
        return moment.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns the columns of a table with these rows. Optional columns are last. */
    Columns<T> forRows(List<T> rows) {
        return new Columns<>(
                columns.stream()
                        .filter(column -> !column.optional
                                || rows.stream()
                                        .anyMatch(
                                                row -> !column.human.apply(row).isEmpty()))
                        .sorted(Comparator.comparing(column -> column.optional))
                        .toList(),
                details);
    }

    List<String> headers() {
        return columns.stream().map(Column::header).toList();
    }

    boolean isRightAligned(int index) {
        return columns.get(index).rightAligned;
    }

    /** Returns the values of a row for a table. */
    List<String> humanCells(T row) {
        return columns.stream().map(column -> column.humanCell(row)).toList();
    }

    /** Returns the values of a row for scripts. */
    List<String> rawCells(T row) {
        return columns.stream()
                .map(column -> TerminalText.cell(column.raw.apply(row)))
                .toList();
    }

    private Columns<T> with(Column<T> column) {
        List<Column<T>> all = new ArrayList<>(columns);
        all.add(column);
        return new Columns<>(List.copyOf(all), details);
    }

    private static String millis(Duration duration) {
        return DurationText.isUnknown(duration) ? "" : Long.toString(duration.toMillis());
    }

    private record Column<T>(
            String header,
            boolean rightAligned,
            boolean optional,
            Function<? super T, String> human,
            Function<? super T, String> raw) {
        String humanCell(T row) {
            String cell = TerminalText.cell(human.apply(row));
            return cell.isEmpty() && !optional ? "-" : cell;
        }
    }
}
