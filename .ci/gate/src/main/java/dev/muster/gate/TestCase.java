// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A test method, as its source describes it. {@link Findings#compare} checks this reading against what JUnit has run.
 *
 * @param module the directory of its Maven module
 * @param method the name of the method, or {@link #ALL} in a class that declares no test method itself
 * @param timed whether it has to run alone
 */
record TestCase(Level level, Area area, String module, String className, String method, boolean timed) {
    static final String ALL = "*";
    static final Pattern PATH = Pattern.compile("(.+)/src/test/java/(.+)\\.java");

    // The formatter indents the members of a top-level class by four spaces, and gives each annotation its own line.
    private static final Pattern METHOD = Pattern.compile("(?ms)^( {4}@.*?)^ {4}\\w[^\\n(]*?(\\w+)(?:\\(|\\W*$)");
    private static final Pattern TEST =
            Pattern.compile("(?m)^ {4}@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern CLASS = Pattern.compile("(?m)^(public )?(final )?class ");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@(?:Tag\\(\"?(.*?)\"?\\)|Timed\\b)");

    /** Returns the tests in a source file. Refuses tags that give a test no level. */
    static List<TestCase> parse(String path, String source) {
        Matcher parts = PATH.matcher(path);
        Matcher declaration = CLASS.matcher(source);
        if (!parts.matches() || !declaration.find()) {
            return List.of();
        }
        String header = source.substring(0, declaration.start());
        List<TestCase> tests = METHOD.matcher(source)
                .results()
                .filter(member -> TEST.matcher(member.group(1)).find())
                .map(member -> of(parts, member.group(2), header + member.group(1)))
                .toList();
        return tests.isEmpty() && path.matches(".*(Test|IT)\\.java") ? List.of(of(parts, ALL, header)) : tests;
    }

    private static TestCase of(Matcher path, String method, String annotations) {
        Set<String> tags = new TreeSet<>();
        TAG.matcher(annotations).results().forEach(tag -> tags.add(tag.group(1) == null ? "timed" : tag.group(1)));
        boolean timed = tags.remove("timed");
        Level level = Task.owning(path.group(1)).map(Task::level).orElse(Level.UNIT);
        for (Level higher : EnumSet.range(Level.INTEGRATION, Level.NIGHTLY)) {
            level = tags.remove(higher.toString()) ? higher : level;
        }
        if (!tags.isEmpty() || (timed && level == Level.UNIT)) {
            throw new IllegalArgumentException(
                    path.group() + ": " + method + " has the tags " + (tags.isEmpty() ? "[timed]" : tags)
                            + " (expected: none, or integration, system or nightly, with or without timed)");
        }
        return new TestCase(
                level, Area.of(path.group()), path.group(1), path.group(2).replace('/', '.'), method, timed);
    }

    /** The step of a run that has this test. The integration tests of all areas share one, so that no fork waits at the end of each area. */
    String step() {
        String part = Task.owning(module).map(Task::name).orElse(module.replace('/', '-'));
        return level + " " + (level == Level.INTEGRATION ? "" : area + " ") + part + (timed ? " timed" : "");
    }

    String id() {
        return className + "#" + method;
    }
}
