// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.muster.client.Candidate;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A refusal that waiting cannot change ends an attempt at once, and names its cause. */
final class RefusalTest extends LockFixture {
    @ParameterizedTest
    @EnumSource(names = {"REASON_PERMISSION_DENIED", "REASON_UNAUTHENTICATED", "REASON_INVALID"})
    void refusalEndsTheWait(Reason reason) {
        var attempt = muster.client.lockAsync(BILLING.maxWait(Duration.ofHours(1)));

        node.nextAcquire().refuse(reason);

        var refusal = failure(attempt);

        assertThat("REASON_" + refusal.reason()).isEqualTo(reason.name());
        settle(0);
    }

    @Test
    void impossibleNameIsRefusedWithoutARequest() {
        Candidate candidate = new Candidate() {
            @Override
            public void onElected(long token) {}

            @Override
            public void onLost() {}
        };

        for (String name : List.of("", "/var/lock/job.lock", "a..b", "a-", "x".repeat(129))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> muster.client.elect(name, candidate))
                    .withMessageContainingAll('"' + name + '"', "letters, digits");
            assertThatIllegalArgumentException().isThrownBy(() -> muster.client.lock(name, Duration.ZERO));
        }
        assertThat(openCalls()).isZero();
    }
}
