// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class AttributionTest {
    @Test
    void nameIsThatOfTheVariableOrElseOfTheJob() {
        assertThat(Attribution.of(Map.of("GITHUB_ACTOR", "anna", "GITHUB_RUN_ID", "17", "SUDO_USER", "runner"))
                        .by())
                .isEqualTo("anna (GitHub run 17)");
        assertThat(Attribution.of(Map.of("MUSTER_DEPLOYER", "bob", "GITLAB_USER_LOGIN", "anna", "CI_JOB_ID", "3"))
                        .by())
                .isEqualTo("bob");
    }

    @Test
    void textsReachAnotherProcessAsOneShortLine() {
        Attribution given = new Attribution("anna\nroot", "1".repeat(100));

        assertThat(Attribution.of(given.variables()).suffix())
                .isEqualTo("; label " + "1".repeat(64) + ", by anna?root");
    }
}
