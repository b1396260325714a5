// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.cli.output.CertificateView;
import dev.muster.cli.output.Columns;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the column headers of each table that a command prints. {@code --write-out simple} prints the same columns. */
final class TableColumns {
    private static final String SEPARATOR = " | ";

    private TableColumns() {}

    static Set<String> names() {
        return all().stream().map(TableColumns::headers).collect(Collectors.toCollection(TreeSet::new));
    }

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

    /** Whether a table still begins with the recorded columns. Tables grew up to 0.5.0; {@link Shapes} forbids that. */
    static boolean isKept(String recorded, Set<String> now) {
        return now.stream().anyMatch(table -> (table + SEPARATOR).startsWith(recorded + SEPARATOR));
    }
}
