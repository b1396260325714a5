// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.v1.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RetryRuleTest {
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"UNRECOGNIZED", "REASON_UNSPECIFIED"})
    void eachReasonOfTheSchemaHasAConstant(Reason reason) {
        assertThat("REASON_" + ErrorMapper.reason(reason)).isEqualTo(reason.name());
    }

    @Test
    void onlyCallsThatAreSafeToRepeatFollowAnUnknownOutcome() {
        assertThat(RetryRule.values())
                .filteredOn(kind -> kind.isRetryable(Reason.REASON_UNKNOWN_OUTCOME))
                .containsExactly(RetryRule.READ, RetryRule.SESSION_WRITE, RetryRule.HEDGED_CALL, RetryRule.KEY_SET);
    }
}
