// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sources of the project. All paths are relative to its top directory. */
record Checkout(Path root) {
    private static final Set<String> NO_SOURCES = Set.of("target", ".git", ".idea", "node_modules");
    private static final Pattern GUARANTEE = Pattern.compile("(?m)^(\\d+)\\. ");
    private static final Pattern TESTS_OF_GUARANTEE = Pattern.compile("(?m)^\\| (\\d+)\\. .*");
    private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+#\\w+)`");

    /** Returns the files whose names match, without those in nested directories of tools and builds. */
    static List<Path> filesBelow(Path directory, String names) {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.isDirectory(directory) ? Files.list(directory) : Stream.of()) {
            for (Path entry : entries.sorted().toList()) {
                String name = String.valueOf(entry.getFileName());
                if (!NO_SOURCES.contains(name)) {
                    files.addAll(
                            Files.isRegularFile(entry) && name.matches(names)
                                    ? List.of(entry)
                                    : filesBelow(entry, names));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    List<String> files(String names) {
        return filesBelow(root, names).stream()
                .map(file -> root.relativize(file).toString())
                .toList();
    }

    /** Reads a file. Bytes that are no UTF-8 are replaced. */
    String read(String file) {
        try {
            return new String(Files.readAllBytes(root.resolve(file)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> modules() {
        return files("pom\\.xml").stream()
                .map(file -> file.replaceFirst("/?pom\\.xml$", ""))
                .toList();
    }

    List<TestCase> tests() {
        return files(".*\\.java").stream()
                .filter(TestCase.PATH.asMatchPredicate())
                .flatMap(file -> TestCase.parse(file, read(file)).stream())
                .toList();
    }

    /** Returns the tests that the manual names for each guarantee, as {@code Class#method}. The set may be empty. */
    Map<Integer, Set<String>> guarantees() {
        Map<Integer, Set<String>> tests = new TreeMap<>();
        GUARANTEE
                .matcher(read("docs/guarantees.md"))
                .results()
                .forEach(item -> tests.put(Integer.valueOf(item.group(1)), Set.of()));
        TESTS_OF_GUARANTEE
                .matcher(read("docs/internals/testing.md"))
                .results()
                .forEach(row -> tests.put(
                        Integer.valueOf(row.group(1)),
                        NAMED_TEST
                                .matcher(row.group())
                                .results()
                                .map(test -> test.group(1))
                                .collect(Collectors.toSet())));
        return tests;
    }

    /** Returns the names of the mutants, by the area of the test that has to catch them. */
    Map<Area, List<String>> mutants(List<TestCase> tests) {
        Map<Area, List<String>> mutants = new TreeMap<>();
        for (Path patch : filesBelow(root.resolve("cluster-tests/mutants"), ".*\\.patch")) {
            String named = read(patch.toString()).replaceFirst("(?ms).*?^test: (\\S+).*", ".$1");
            TestCase test = tests.stream()
                    .filter(known -> known.id().endsWith(named))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(patch + " names no existing test"));
            mutants.computeIfAbsent(test.area(), area -> new ArrayList<>())
                    .add(String.valueOf(patch.getFileName()).replace(".patch", ""));
        }
        return mutants;
    }
}
