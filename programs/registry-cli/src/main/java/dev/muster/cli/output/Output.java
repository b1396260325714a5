// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes the results of a command in the format that the user chose. Throws a {@link java.io.UncheckedIOException} if
 * standard output fails. Thread-safe, except for {@link Feed}.
 */
public final class Output {
    private static final int LINES_PER_WRITE = 1_000;

    /** Tables take this width also on a narrower terminal, because narrower columns would split most names. */
    private static final int MIN_TERMINAL_WIDTH = 120;

    private final Format format;
    private final Console console;

    /** Creates an output with this format. */
    public Output(Format format, Console console) {
        this.format = format;
        this.console = console;
    }

    /** Returns whether the output is a table for people. */
    public boolean isTable() {
        return format == Format.TABLE || format == Format.WIDE;
    }

    /** Returns whether a person reads the table, so that it may have further columns. */
    public boolean isTableOnTerminal() {
        return isTable() && console.isTerminal();
    }

    /** Returns whether tables have to fit a terminal. No script reads such a table. */
    boolean isCompact() {
        return format == Format.TABLE && console.isTerminal();
    }

    /** Writes a one-line message to standard error. */
    public void printMessage(String line) {
        console.printMessage(line);
    }

    /** Writes several rows, or the JSON {@link #document} that contains them all. */
    public <T> void list(Columns<T> columns, List<T> rows, Supplier<?> document) {
        switch (format) {
            case TABLE, WIDE, SIMPLE ->
                new Feed<>(columns.forRows(rows), row -> simple(columns.rawCells(row))).add(rows);
            case JSON -> document(document.get());
        }
    }

    /** Writes a single result: a sentence for people, values for scripts, or a JSON document. */
    public void result(String sentence, List<String> values, Supplier<JsonObject> document) {
        console.data(
                switch (format) {
                    case TABLE, WIDE -> TerminalText.line(sentence);
                    case JSON -> JsonText.page(document.get());
                    case SIMPLE ->
                        simple(values.stream().map(TerminalText::cell).toList());
                });
    }

    /**
     * Writes a JSON document for another program, whatever format the user chose. It consists of Gson's elements, maps, lists, texts
     * and numbers. Its text is written in parts, so a list that builds its items on access needs no memory.
     */
    public void document(Object document) {
        JsonText.writePage(document, console::data);
    }

    /** Returns a writer for rows that arrive over time. In JSON format each row is an object on its own line. */
    public <T> Feed<T> feed(Columns<T> columns, Function<? super T, JsonObject> json) {
        return new Feed<>(
                columns,
                format == Format.JSON ? row -> JsonText.line(json.apply(row)) : row -> simple(columns.rawCells(row)));
    }

    private static String simple(List<String> values) {
        return String.join("\t", values);
    }

    /** Writes rows that arrive over time. Not thread-safe. */
    public final class Feed<T> {
        private final Table<T> table;
        private final Function<? super T, String> rawLine;
        private boolean headerWritten;

        private Feed(Columns<T> shown, Function<? super T, String> rawLine) {
            this.table =
                    new Table<>(shown, isCompact() ? Math.max(console.width(), MIN_TERMINAL_WIDTH) : Table.NO_LIMIT);
            this.rawLine = rawLine;
        }

        /** Writes one line per row. Returns after the write. */
        public void add(List<T> rows) {
            if (!rows.isEmpty()) {
                boolean hasHeader = isTable() && !headerWritten;
                Stream<String> lines =
                        isTable() ? tableLines(rows) : rows.stream().map(rawLine);
                List<String> pending = new ArrayList<>();
                lines.forEachOrdered(line -> {
                    if (pending.size() == LINES_PER_WRITE) {
                        console.data(String.join("\n", pending));
                        pending.clear();
                    }
                    pending.add(line);
                });
                console.data(String.join("\n", pending));
                if (hasHeader && table.omitted() > 0) {
                    printMessage("(-w wide shows " + table.omitted()
                            + (table.omitted() == 1 ? " more column)" : " more columns)"));
                }
            }
        }

        private Stream<String> tableLines(List<T> rows) {
            table.fit(rows);
            Stream<String> header = headerWritten ? Stream.empty() : Stream.of(table.header());
            headerWritten = true;
            return Stream.concat(header, rows.stream().map(table::line));
        }
    }
}
