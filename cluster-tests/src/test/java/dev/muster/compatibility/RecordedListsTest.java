// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Programs, scripts and configurations for the previous release work with the current one. */
final class RecordedListsTest {
    @ParameterizedTest(name = "{0}")
    @FieldSource("dev.muster.compatibility.NameList#ALL")
    void everyRecordedNameExistsUnlessItsBreakIsDeliberate(NameList list) throws IOException {
        List<String> recorded = Release.previous().lines(list.file());
        Set<String> now = list.names().get();
        List<String> promised = recorded.stream()
                .filter(name -> DeliberateBreak.ALL.stream().noneMatch(each -> each.covers(list, name)))
                .toList();

        assertThat(list.broken(promised, now))
                .as("Users depend on every name in %s. Do not edit that file. New names are allowed.", list)
                .isEmpty();
        assertThat(DeliberateBreak.ALL)
                .filteredOn(each -> each.file().equals(list.file()))
                .filteredOn(each -> recorded.stream()
                        .noneMatch(
                                name -> each.covers(list, name) && !list.kept().test(name, now)))
                .as("entries that break no name of the previous release; delete them")
                .isEmpty();
    }

    @Test
    void eachDeliberateBreakNamesAListAndAnUpgradeStep() throws IOException {
        List<String> headings = Files.readAllLines(Path.of("../CHANGELOG.md")).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", ""))
                .toList();

        assertThat(DeliberateBreak.ALL).allSatisfy(each -> {
            assertThat(NameList.ALL).extracting(NameList::file).contains(each.file());
            assertThat(headings).contains(each.upgradeStep());
        });
    }
}
