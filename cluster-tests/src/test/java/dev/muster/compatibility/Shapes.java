// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.cli.output.Columns;
import dev.muster.client.MusterClient;
import dev.muster.server.testing.MusterTestServer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Lists what breaks programs by growing: the components of a record, the constants of an enum, the subtypes of a sealed
 * type, abstract methods, and the columns of {@code --write-out simple}. Each shape is one line, so an addition changes
 * a recorded line. Stateless.
 */
final class Shapes {
    private Shapes() {}

    static Set<String> names() {
        Set<String> shapes = new TreeSet<>(ofTypes(ClassFiles.contents(MusterClient.class), PublicApi::contains));
        shapes.addAll(ofTypes(
                ClassFiles.contents(MusterTestServer.class),
                name -> name.startsWith(MusterTestServer.class.getName())));
        for (String library : LibraryApi.LIBRARIES) {
            shapes.addAll(ofTypes(ClassFiles.contents(ReleasedFiles.library(library)), name -> true));
        }
        TableColumns.all().forEach(table -> shapes.add(ofTable(table)));
        return shapes;
    }

    /** Returns the shapes of the visible types of a module whose names are selected. */
    static Set<String> ofTypes(Map<String, byte[]> classFiles, Predicate<String> selected) {
        Map<String, TypeShape> module = new HashMap<>();
        classFiles.forEach((name, content) -> module.put(name, TypeShape.read(content)));
        Set<String> shapes = new TreeSet<>();
        module.forEach((name, type) -> {
            if (selected.test(name) && type.isVisible(module)) {
                shapes.addAll(type.lines(module));
            }
        });
        return shapes;
    }

    static String ofTable(Columns<?> table) {
        return "columns: " + TableColumns.headers(table);
    }
}
