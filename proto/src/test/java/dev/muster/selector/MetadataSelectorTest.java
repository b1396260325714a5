// SPDX-License-Identifier: Apache-2.0
package dev.muster.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MetadataSelectorTest {
    private static final Map<String, String> METADATA =
            Map.of("env", "prod", "canary", "", "app.io/tier", "wéb", "a, =!\\", "b, =!\\");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "env=prod",
                "env!=test",
                "missing!=prod",
                "missing!=",
                "canary",
                "canary=",
                "!missing",
                "env=prod,canary,app.io/tier=wéb",
                "a\\,\\ \\=\\!\\\\=b\\,\\ \\=\\!\\\\"
            })
    void selectorMatches(String text) {
        assertThat(MetadataSelector.parse(text).matches(METADATA)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env=pro",
                "env=Prod",
                "ENV",
                "env=",
                "env!=prod",
                "missing=",
                "!canary",
                "canary!=",
                "env=prod,missing",
                "env=prod,env=test"
            })
    void selectorDoesNotMatch(String text) {
        assertThat(MetadataSelector.parse(text).matches(METADATA)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " ",
                ",",
                "!",
                "a,",
                ",a",
                "=b",
                "!=b",
                "!!a",
                "!a=b",
                "a==b",
                "a=b=c",
                "a!b",
                "a = b",
                "a in (b,c)",
                "a\\",
                "a\\b"
            })
    void anythingElseIsAnError(String text) {
        assertThatThrownBy(() -> MetadataSelector.parse(text))
                .isInstanceOf(MetadataSelector.InvalidException.class)
                .hasMessageContaining("(expected: KEY=VALUE, KEY!=VALUE, KEY or !KEY, separated by commas");
    }

    @Test
    void errorNamesThePosition() {
        assertThatThrownBy(() -> MetadataSelector.parse("a=b, c=d"))
                .hasMessageStartingWith("selector: \"a=b, c=d\"")
                .hasMessageContaining("not ' ' at position 5");
    }

    @Test
    void lengthAndConditionsAreBounded() {
        assertThat(MetadataSelector.parse("a".repeat(1024)).selectsAll()).isFalse();
        assertThat(MetadataSelector.parse("a,".repeat(15) + "a").selectsAll()).isFalse();

        assertThatThrownBy(() -> MetadataSelector.parse("a".repeat(1025)))
                .hasMessageContaining("at most 1024 characters");
        assertThatThrownBy(() -> MetadataSelector.parse("a,".repeat(16) + "a"))
                .hasMessageContaining("at most 16 conditions");
    }

    @Test
    void metadataEntryWithTheNameOfAFieldGetsAWarning() {
        assertThat(MetadataSelector.parse("env,version!=2").warning().orElseThrow())
                .contains("version!==VALUE");
        assertThat(MetadataSelector.parse("env,version!==2,zone==a").warning()).isEmpty();
    }
}
