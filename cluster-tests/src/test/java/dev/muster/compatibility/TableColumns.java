// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.cli.output.CertificateView;
import dev.muster.cli.output.Columns;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Lists the column headers of each table that a command prints. {@code --write-out simple} prints the same columns. */
final class TableColumns {
    private static final String SEPARATOR = " | ";

    private TableColumns() {}

    static List<Columns<?>> all() {
        List<Columns<?>> tables = new ArrayList<>();
        tables.add(CertificateView.columns(Instant.EPOCH));
        for (Class<?> type : ClassFiles.classes(Columns.class, "dev.muster.cli.")) {
            Arrays.stream(type.getDeclaredFields())
                    .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == Columns.class)
                    .forEach(field -> tables.add((Columns<?>) Reflection.value(field, null)));
        }
        return tables;
    }

    static String headers(Columns<?> table) {
        List<?> headers = (List<?>) Reflection.call(table, "headers");
        return headers.stream().map(Object::toString).collect(Collectors.joining(SEPARATOR));
    }
}
