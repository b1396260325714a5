// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.loop.ManualEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CredentialExpiryTest {
    private final ManualEventLoop loop = new ManualEventLoop();
    private final List<Duration> warnings = new ArrayList<>();
    private final CredentialExpiry expiry = new CredentialExpiry(loop, warnings::add);

    @Test
    void warnsEachTimeThatHalfOfTheTimeHasPassed() {
        expiry.remains(Duration.ofDays(90));
        assertThat(warnings).isEmpty();

        loop.advance(Duration.ofDays(76));
        loop.advance(Duration.ofDays(7));
        assertThat(warnings).containsExactly(Duration.ofDays(14), Duration.ofDays(7));
    }

    @Test
    void anotherStreamWithTheSameCredentialRepeatsNoWarning() {
        expiry.remains(Duration.ofDays(10));
        expiry.remains(Duration.ofDays(9));

        assertThat(warnings).containsExactly(Duration.ofDays(10));
    }

    @Test
    void aCredentialOfTheYear9999IsNotWarnedOf() {
        expiry.remains(Duration.ofDays(365 * 7_970L));
        loop.advance(Duration.ofDays(365));
        assertThat(warnings).isEmpty();

        expiry.remains(Duration.ofDays(13));
        assertThat(warnings).containsExactly(Duration.ofDays(13));
    }

    @Test
    void aNewCredentialIsWarnedOfAgain() {
        expiry.remains(Duration.ofHours(1));
        expiry.remains(Duration.ofDays(90));
        expiry.remains(null);
        expiry.remains(Duration.ofDays(13));

        assertThat(warnings).containsExactly(Duration.ofHours(1), Duration.ofDays(13));
    }
}
