// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArgumentParserTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "add delta alpha beta | hosts alpha beta delta | new delta",
                "add --services a,ops@b alpha --services c | hosts alpha | services a ops@b c",
                "remove gamma alpha | hosts alpha | lost gamma",
                "replace gamma delta alpha | hosts alpha delta | lost gamma",
                "renew --drop-old --at-once alpha | command drop-old | at-once yes"
            })
    void commandLineBecomesFacts(String line, String fact, String otherFact) {
        assertThat(parse(line).orElseThrow().facts()).contains(fact, otherFact);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "upp alpha | upp: unknown command",
                "up -oProxyCommand=x | -oProxyCommand=x: unknown option, or no name of a host",
                "setup alpha --services -x | --services: -x (expected: hosts with commas between them)",
                "up alpha --backups alpha | up: --backups (expected: --services with setup and add, --backups with setup)",
                "up alpha --cluster | up: --cluster without a name (expected: only with setup and up",
                "up alpha --timeout 0 | --timeout: 0 (expected: 1 to 99999 seconds)",
                "up alpha --tls | --tls: no folder",
                "up alpha --restore /missing | --restore: /missing (expected: a backup that this user can read)",
                "renew alpha --authority --drop-old | renew: --drop-old (expected: only with renew, and only one of them)",
                "renew alpha --at-once | renew: --at-once (expected: only with setup, restart and renew --drop-old)",
                "setup alpha --services ops@alpha | alpha: listed twice",
                "up a b c d e f | up: 6 hosts (expected: 1 to 5)",
                "add alpha | add: 1 hosts (expected: NEW HOST...)",
                "backup alpha | backup: no host",
                "deploy a.yaml a.jar alpha | deploy: unknown command",
                "up alpha --to 0123456789ab | --to: unknown option"
            })
    void wrongCommandLineIsRefused(String line, String message) {
        assertThatThrownBy(() -> parse(line))
                .hasMessageStartingWith(message)
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.code()).isEqualTo(3));
    }

    @Test
    void helpMayFollowACommand() {
        assertThat(parse("setup --help")).isEmpty();
    }

    private static Optional<Arguments> parse(String line) {
        return ArgumentParser.parse(List.of(line.split(" ", -1)), () -> {});
    }
}
