// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CoverageTest {
    private static final Checkout PROJECT =
            new Checkout(Path.of("../..").toAbsolutePath().normalize());
    private static final List<Suite> LOCKS =
            SuiteFile.parse("[locks]\nseconds = 1\ndays = 2\ntag = long\ntests = Lock*\n");

    @Test
    void everyTaggedTestOfTheProjectIsInASuite() {
        assertThat(Coverage.ofSuites(PROJECT.suites(), PROJECT.testClasses())).isEmpty();
    }

    @Test
    void everyRotatingSuiteOfTheProjectFitsIntoTheDaysOnWhichItIsDue() {
        List<Suite> suites = PROJECT.suites();
        List<List<Suite>> chosen = LongStream.range(0, Rotation.DAYS)
                .mapToObj(day -> Plan.of(suites, List.of(), day).chosen())
                .toList();
        for (Suite suite : suites) {
            if (suite.days() > Suite.ALWAYS) {
                assertThat(chosen.stream().filter(day -> day.contains(suite)).count())
                        .as("days on which %s is chosen", suite.name())
                        .isEqualTo(Rotation.DAYS / suite.days());
            }
        }
    }

    @Test
    void tagWithoutASuiteIsFound() {
        List<TestClass> classes =
                List.of(test("LockTest", "Tag(\"long\")", "Timed"), test("LeaseTest", "Tag(\"long\")"));

        assertThat(Coverage.ofSuites(LOCKS, classes))
                .map(problem -> problem.replaceFirst(" is in no suite.*", ""))
                .containsExactly("a.LockTest with the tag timed", "a.LeaseTest with the tag long");
    }

    @Test
    void suiteWithoutItsTestsIsFound() {
        assertThat(Coverage.ofSuites(LOCKS, List.of(test("LockTest"))))
                .containsExactly("suite locks: Lock* has no test with the tag long");
    }

    @Test
    void untaggedClassThatHasNotRunIsFound() {
        assertThat(Coverage.ofVerify(LOCKS, List.of(test("LeaseTest"), test("LockSpec")), Set.of("a.LeaseTest")))
                .singleElement()
                .asString()
                .startsWith("a.LockSpec has not run");
    }

    private static TestClass test(String name, String... annotations) {
        String source = "final class " + name + " {\n    @Test\n";
        for (String annotation : annotations) {
            source += "    @" + annotation + "\n";
        }
        return TestClass.of("m/src/test/java/a/" + name + ".java", source).orElseThrow();
    }
}
