// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A class with tests, as its source describes it.
 *
 * @param path the source file, relative to the checkout
 * @param module the folder of its Maven module
 * @param name the name with its package
 * @param tags the tags of the class and of its tests
 */
record TestClass(String path, String module, String name, Set<String> tags) {
    private static final Pattern PATH = Pattern.compile("(.+)/src/test/java/(.+)\\.java");
    private static final Pattern TEST =
            Pattern.compile("(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|ArchTest)\\b");
    private static final Pattern ABSTRACT = Pattern.compile("(?m)^(public )?(abstract class|interface) ");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@(?:Tag\\((.*)\\)|(Timed)\\b)");

    static boolean isTestSource(String path) {
        return PATH.matcher(path).matches();
    }

    /** Returns the class in a source file, if it has tests that can run. A class with a tag may inherit them. */
    static Optional<TestClass> of(String path, String source) {
        Matcher parts = PATH.matcher(path);
        if (!parts.matches()
                || !(TEST.matcher(source).find() || TAG.matcher(source).find())
                || ABSTRACT.matcher(source).find()) {
            return Optional.empty();
        }
        Set<String> tags = new TreeSet<>();
        TAG.matcher(source)
                .results()
                .forEach(tag ->
                        tags.add(tag.group(1) == null ? "timed" : tag.group(1).replace("\"", "")));
        return Optional.of(new TestClass(path, parts.group(1), parts.group(2).replace('/', '.'), tags));
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
