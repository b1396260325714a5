// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CheckTest {
    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void equalChecksHaveOneTextWithoutDefaults() {
        Check check = Check.parse(
                json(
                        "{'passes':2, 'failures':3, 'every':'5000ms', 'verify':false, 'http':'api', 'path':'/a?b=c', 'remove-after':'1d'}"));

        assertThat(check.toJson())
                .isEqualTo(
                        json(
                                "{'http':'api','path':'/a?b=c','verify':'false','every':'5s','failures':'3 of 3','remove-after':'24h'}"));
        assertThat(Check.parse(check.toJson())).isEqualTo(check);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                  | exactly one of
            {'tcp':'a','http':'a'}              | exactly one of
            {'tcp':'a','tcp':'b'}               | each key once
            {'tcp':['a']}                       | a JSON object
            {'tcp':'a'} more                    | a JSON object
            {'http':'http://db/'}               | not an address
            {'http':'a','path':'/a\\r\\nB:c'}   | path: "/a??B:c"
            {'http':'a','path':'/a b'}          | visible ASCII
            {'tcp':'a','path':'/'}              | only together with http
            {'tcp':'a','server-name':'db'}      | only together with http or grpc
            {'http':'a','server-name':'a:443'}  | without a port
            {'http':'a','server-name':'1.2.3.4'}| not an address
            {'http':'a','server-name':'a\\nb'}  | a host name
            {'tcp':'a','evry':'1s'}             | such as every
            {'tcp':'a','interval':'1s'}         | every, timeout
            {'tcp':'a','every':'999ms'}         | from 1s
            {'tcp':'a','timeout':'11s'}         | to 10s
            {'tcp':'a','failures':'3 of 2'}     | failures: "3 of 2"
            {'tcp':'a','passes':0}              | from 1 to 32
            {'tcp':'a','group':'A/b'}           | group: "A/b"
            {'tcp':'b'}                         | endpoint of the instance: a
            """)
    void faultyCheckIsRefusedWithTheReason(String text, String message) {
        assertThatThrownBy(() -> Check.parse(json(text)).requireEndpoint(List.of("a")))
                .isInstanceOf(InvalidCheckException.class)
                .hasMessageContaining(message);
    }

    @Test
    void faultyCheckHasAGroupThatReportsIt() {
        assertThat(Check.groupOf(json("{'group':'dmz'}"))).isEqualTo("dmz");
        assertThat(Check.groupOf(json("{'group':'A/b'}"))).isEqualTo("default");
    }

    @Test
    void longestResultFitsIntoItsRoom() {
        CheckResult result =
                CheckResult.of(CheckProblem.UNKNOWN_NAME, "a".repeat(63)).confirmed("b".repeat(63));

        assertThat(CheckResult.METADATA_KEY + result.toJson()).hasSizeLessThan(CheckResult.MAX_BYTES);
        assertThat(CheckResult.in(Map.of(CheckResult.METADATA_KEY, result.toJson())))
                .contains(result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "timeout", "{'problem':'a\\nb','seen-by':'alpha'}"})
    void textThatNoCheckerWritesIsNoResult(String text) {
        assertThat(CheckResult.in(Map.of(CheckResult.METADATA_KEY, json(text)))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "default, db-1, true",
        "other, db-1, false",
        "shop, cart, true",
        "shops, cart, false",
        "default, web, false"
    })
    void patternsOfACheckerSelectServices(String namespace, String service, boolean matches) {
        String patterns =
                ServicePatterns.parse(List.of("DB-*", "shop/*"), "default").toString();

        assertThat(CheckerNames.services(Map.of(CheckerNames.SERVICES, patterns))
                        .matches(namespace, service))
                .isEqualTo(matches);
    }
}
