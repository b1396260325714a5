// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/**
 * Lists the public types of the libraries for JUnit, gRPC, ShedLock and Spring, with their supertypes and their public and protected
 * members. The types are not loaded but printed by {@code javap}, because the frameworks that they extend are not on the
 * class path. Signatures are erased. Members that are meant for Spring count too, because applications can call them.
 */
final class LibraryApi {
    static final List<String> LIBRARIES = List.of(
            "muster-grpc",
            "muster-shedlock",
            "muster-spring-boot-starter",
            "muster-spring-integration",
            "muster-testing");
    private static final ToolProvider JAVAP = ToolProvider.findFirst("javap").orElseThrow();

    private static final Pattern TYPE_ARGUMENTS = Pattern.compile("<[^<>]*>");
    private static final Pattern WITHOUT_MEANING =
            Pattern.compile("\\b(public|protected|final|abstract|synchronized|default|native) | throws .*|;$");
    private static final Pattern METHOD_OF_OBJECT = Pattern.compile(".* (equals|hashCode|toString)\\(.*");

    private LibraryApi() {}

    static Set<String> names() {
        Set<String> names = new TreeSet<>();
        for (String library : LIBRARIES) {
            String type = "";
            for (String line : describe(ReleasedFiles.library(library)).split("\n", -1)) {
                if (line.endsWith("{")) {
                    type = line.startsWith("public ") ? addType(names, line) : "";
                } else if (line.startsWith("  ") && !type.isEmpty()) {
                    names.add(
                            (type + " " + WITHOUT_MEANING.matcher(line.strip()).replaceAll("")).replaceAll(" +", " "));
                }
            }
        }
        names.removeIf(METHOD_OF_OBJECT.asMatchPredicate());
        return names;
    }

    /** Adds a type and its supertypes. Returns the name of the type. */
    private static String addType(Set<String> names, String line) {
        List<String> types = Arrays.stream(line.split("[ ,{]+", -1))
                .filter(word -> word.contains("."))
                .toList();
        String type = types.get(0);
        names.add(type);
        types.stream().skip(1).forEach(supertype -> names.add(type + " extends " + supertype));
        return type;
    }

    private static String describe(Path library) {
        List<String> arguments = new ArrayList<>(List.of("-protected", "-cp", library.toString()));
        arguments.addAll(ClassFiles.contents(library).keySet());
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        if (JAVAP.run(out, out, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("javap cannot read " + library + ": " + text);
        }
        String erased = text.toString();
        for (String before = ""; !before.equals(erased); ) {
            before = erased;
            erased = TYPE_ARGUMENTS.matcher(erased).replaceAll("");
        }
        return erased;
    }
}
