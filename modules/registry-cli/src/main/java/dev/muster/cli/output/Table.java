// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Formats rows as aligned lines. The width of a column is that of its widest value so far; it never shrinks. Not
 * thread-safe.
 */
final class Table<T> {
    private static final String GAP = "  ";

    private final Columns<T> columns;
    private final int[] widths;

    Table(Columns<T> columns) {
        this.columns = columns;
        this.widths = columns.headers().stream().mapToInt(Table::width).toArray();
    }

    /** Returns the header with the current widths. */
    String header() {
        return line(columns.headers());
    }

    /** Widens the columns so that these rows fit. */
    void fit(List<T> rows) {
        for (T row : rows) {
            List<String> cells = columns.humanCells(row);
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], width(cells.get(i)));
            }
        }
    }

    /** Returns a row with the current widths. */
    String line(T row) {
        return line(columns.humanCells(row));
    }

    private String line(List<String> cells) {
        return IntStream.range(0, widths.length)
                .mapToObj(i -> pad(cells.get(i), i))
                .collect(Collectors.joining(GAP))
                .stripTrailing();
    }

    private String pad(String cell, int column) {
        String space = " ".repeat(widths[column] - width(cell));
        return columns.isRightAligned(column) ? space + cell : cell + space;
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
