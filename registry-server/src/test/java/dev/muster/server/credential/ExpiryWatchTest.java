// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.credential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.muster.core.access.AccessControl;
import dev.muster.v1.Credential;
import dev.muster.v1.ExpiringCredential;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.Principal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpiryWatchTest {
    private static final long MINUTE = Duration.ofMinutes(1).toMillis();
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private long now = 1_000 * DAY;
    private final ExpiryWatch watch = new ExpiryWatch(() -> now);
    private AccessControl access = AccessControl.empty().restricted();

    @Test
    void onlyCredentialsThatExpireWithinThirtyDaysAreListedTheEarliestFirst() {
        watch.onCertificate("later", 0, now + 30 * DAY + 1, "a");
        watch.onCertificate("keeper", 0, now + 30 * DAY, "a");
        use(token("orders", now + 10 * DAY));
        use(token("payments", now + 31 * DAY));
        use(token("forever", 0));
        token("unused", now + 5 * DAY);

        assertThat(names()).containsExactly("orders", "keeper");
    }

    @Test
    void clientThatIsGoneOrCutOffStaysForADay() {
        watch.onCertificate("cron", 0, now + MINUTE, "a");
        now += 25 * HOUR;
        assertThat(names()).containsExactly("cron");
        now++;
        assertThat(names()).isEmpty();
    }

    @Test
    void certificateGoesSoonAfterItsOwnAddressHasRenewedItAndNoConnectionUsesIt() {
        long old = now + 10 * DAY;
        long renewed = now + 365 * DAY;
        watch.onCertificate("keeper", 0, old, "a");
        watch.onCertificate("keeper", now, renewed, "b");
        now += HOUR;
        assertThat(names()).as("renewed at another host").containsExactly("keeper");

        watch.onCertificate("keeper", now, renewed, "a");
        watch.onCertificate("keeper", 0, old, "a");
        now += HOUR;
        assertThat(names()).as("still used").containsExactly("keeper");

        watch.onCertificate("keeper", now, renewed, "a");
        assertThat(names()).isEmpty();
    }

    @Test
    void revokedTokenGoesAtOnce() {
        use(token("orders", now + 10 * DAY));
        access = access.with(Principal.newBuilder().setName("orders").build());
        assertThat(names()).isEmpty();
    }

    @Test
    void shortLivedCredentialsAreMarkedAndGoSoonButALongOneNearItsEndIsNot() {
        AccessControl.Identity old = token("old", now + 4 * DAY);
        watch.sweep(access);
        now += 4 * DAY - MINUTE;
        AccessControl.Identity hourly = token("hourly", now + HOUR);
        watch.sweep(access);
        use(old);
        use(hourly);
        watch.onCertificate("daily", now - HOUR, now + DAY, "a");
        watch.onCertificate("yearly", now - 364 * DAY, now + DAY, "a");

        assertThat(names()).containsExactly("old", "yearly", "hourly", "daily");
        assertThat(watch.list(access))
                .extracting(ExpiringCredential::getShortLived)
                .containsExactly(false, false, true, true);
        now += 3 * MINUTE;
        assertThat(names()).containsExactly("old", "yearly");
    }

    @Test
    void atTheBoundTheEarliestStayAndTheAnswerCountsTheRest() {
        for (int i = ExpiryWatch.MAX_ENTRIES + 50; i > 0; i--) {
            watch.onCertificate("c" + i, 0, now + 10 * DAY + i, "a");
            watch.onCertificate("short" + i, now, now + HOUR, "a");
        }

        assertThat(names()).hasSize(ExpiryWatch.MAX_ENTRIES).startsWith("c1").endsWith("c" + ExpiryWatch.MAX_ENTRIES);
        ListExpiringResponse answer = ExpiryReports.of(watch.list(access));
        assertThat(answer.getCredentialsCount()).isEqualTo(ExpiryReports.MAX_LISTED);
        assertThat(answer.getOmitted()).isEqualTo(ExpiryWatch.MAX_ENTRIES - ExpiryReports.MAX_LISTED);
        assertThat(ExpiryReports.merge(List.of(answer, answer))).isEqualTo(answer);
    }

    @Test
    void answersOfNodesNameEachCredentialOnceWithItsLastUse() {
        long expires = now + 10 * DAY;
        watch.onCertificate("keeper", 0, expires, "a");
        ListExpiringResponse first = ExpiryReports.of(watch.list(access));
        now += MINUTE;
        watch.onCertificate("keeper", 0, expires, "b");
        watch.onCertificate("backup", 0, expires - 1, "c");

        assertThat(ExpiryReports.merge(List.of(first, ExpiryReports.of(watch.list(access))))
                        .getCredentialsList())
                .extracting(each -> each.getName() + "@" + each.getAddress())
                .containsExactly("backup@c", "keeper@b");
    }

    private AccessControl.Identity token(String principal, long expires) {
        Credential credential = Credential.newBuilder()
                .setId("t1")
                .setTokenHash(ByteString.copyFromUtf8(principal))
                .setExpiresMillis(expires)
                .build();
        access = access.with(Principal.newBuilder()
                .setName(principal)
                .addCredentials(credential)
                .build());
        return new AccessControl.Identity(principal, credential);
    }

    private void use(AccessControl.Identity identity) {
        watch.onCredential(identity, "a", now);
    }

    private List<String> names() {
        watch.sweep(access);
        return watch.list(access).stream().map(ExpiringCredential::getName).toList();
    }
}
