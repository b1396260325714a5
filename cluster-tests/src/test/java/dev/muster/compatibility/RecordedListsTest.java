// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs, scripts and configurations for an earlier release work with the current one. */
final class RecordedListsTest {
    static Stream<Arguments> lists() {
        return NameList.ALL.stream().flatMap(list -> {
            Set<String> now = list.names().get();
            return Release.all()
                    .filter(release -> release.has(list.file()))
                    .map(release -> Arguments.of(release, list, now));
        });
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("lists")
    void everyRecordedNameExists(Release release, NameList list, Set<String> now) throws IOException {
        assertThat(list.broken(release.lines(list.file()), now))
                .as(
                        "Users of release %s depend on every name in %s. Do not edit that file. New names are allowed.",
                        release, list.file())
                .isEmpty();
    }
}
