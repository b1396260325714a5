// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Rejection;
import dev.muster.v1.Error;
import org.junit.jupiter.api.Test;

final class ErrorBodyTest {
    private static final String LOCK_KIND = "\"kind\":\"LOCK_NOT_HELD\"";
    private static final String LOCK_HINT = "GET /v1/locks shows who holds the lock now";

    private final Error lostLock =
            Rejection.lockNotFound("jobs", "nobody holds it").error();

    @Test
    void lostLockHasItsHintWhateverTheMessageSays() {
        assertThat(ErrorBody.json(lostLock.toBuilder().setMessage("other words").build()))
                .contains(LOCK_KIND, LOCK_HINT);
    }

    @Test
    void otherErrorsHaveNoKind() {
        assertThat(ErrorBody.json(Rejection.keyspaceNotFound("a").error())).doesNotContain("kind", LOCK_HINT);
    }
}
