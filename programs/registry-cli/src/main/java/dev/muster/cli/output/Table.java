// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Formats rows as aligned lines. A column is as wide as its widest value so far. If the lines would exceed the limit,
 * the table omits {@linkplain Columns#details details}, and then continues long values on further lines. It never
 * shortens a value. Not thread-safe.
 */
final class Table<T> {
    static final int NO_LIMIT = Integer.MAX_VALUE;

    private static final String GAP = "  ";

    /** The preferred minimum width of a wrapped column. Sentences in a narrower one are hard to read. */
    private static final int READABLE_WIDTH = 24;

    private final Columns<T> columns;
    private final int limit;
    private final int[] widestValues;
    private final int[] widestWords;
    private final int[] widths;
    private final List<Integer> shown = new ArrayList<>();

    Table(Columns<T> columns, int limit) {
        this.columns = columns;
        this.limit = limit;
        this.widestValues = columns.headers().stream().mapToInt(Table::width).toArray();
        this.widestWords = widestValues.clone();
        this.widths = widestValues.clone();
    }

    /** Returns the header with the current widths. */
    String header() {
        return line(columns.headers());
    }

    /** Adapts the widths to these further rows. The first rows decide which columns are shown. */
    void fit(List<T> rows) {
        rows.forEach(this::measure);
        Arrays.setAll(widths, column -> Math.min(widestValues[column], limit));
        if (shown.isEmpty()) {
            selectColumns();
        }
        // Wraps at spaces first, so that names and addresses stay on one line if possible.
        narrow(column -> Math.max(widestWords[column], READABLE_WIDTH));
        narrow(column -> 1);
    }

    /** Returns how many columns are not shown. */
    int omitted() {
        return widths.length - shown.size();
    }

    /** Returns a row with the current widths. It has several lines if a value is wider than its column. */
    String line(T row) {
        return line(columns.humanCells(row));
    }

    private String line(List<String> cells) {
        String[] rest = cells.toArray(String[]::new);
        StringJoiner lines = new StringJoiner("\n");
        do {
            StringJoiner line = new StringJoiner(GAP);
            for (int column : shown) {
                int end = endOfLine(rest[column], widths[column]);
                line.add(pad(rest[column].substring(0, end), column));
                rest[column] = rest[column].substring(end).stripLeading();
            }
            lines.add(line.toString().stripTrailing());
        } while (shown.stream().anyMatch(column -> !rest[column].isEmpty()));
        return lines.toString();
    }

    private void measure(T row) {
        List<String> cells = columns.humanCells(row);
        for (int column = 0; column < widths.length; column++) {
            widestValues[column] = Math.max(widestValues[column], width(cells.get(column)));
            for (String word : cells.get(column).split(" ", -1)) {
                widestWords[column] = Math.max(widestWords[column], width(word));
            }
        }
    }

    private void selectColumns() {
        List<String> headers = columns.headers();
        IntStream.range(0, widths.length).forEach(shown::add);
        for (String detail : columns.detailHeaders()) {
            if (excess() > 0) {
                shown.removeIf(column -> headers.get(column).equals(detail));
            }
        }
    }

    /** Shrinks the widest columns until the table fits, but not below their minimum width. */
    private void narrow(IntUnaryOperator minimum) {
        for (int left = excess(); left > 0; left--) {
            shown.stream()
                    .filter(column -> widths[column] > minimum.applyAsInt(column))
                    .max(Comparator.comparingInt(column -> widths[column]))
                    .ifPresent(column -> widths[column]--);
        }
    }

    private int excess() {
        return shown.stream().mapToInt(column -> widths[column]).sum() + GAP.length() * (shown.size() - 1) - limit;
    }

    /** Returns where the first line of a text ends: at a space or after a comma, or else between the parts of a name, if possible. */
    private static int endOfLine(String text, int width) {
        if (width(text) <= width) {
            return text.length();
        }
        int full = text.offsetByCodePoints(0, width);
        int between = Math.max(text.lastIndexOf(' ', full), text.lastIndexOf(',', full - 1) + 1);
        int inName = Math.max(text.lastIndexOf(':', full - 1), text.lastIndexOf('/', full - 1)) + 1;
        return between > 0 ? between : inName > 0 ? inName : full;
    }

    private String pad(String cell, int column) {
        String space = " ".repeat(widths[column] - width(cell));
        return columns.isRightAligned(column) ? space + cell : cell + space;
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
