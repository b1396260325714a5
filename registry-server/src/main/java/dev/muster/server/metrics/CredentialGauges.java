// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.server.credential.ExpiryWatch;
import dev.muster.v1.ExpiringCredential;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The metrics of expiring credentials of clients. The page is public, so they name no client. Stateless. */
final class CredentialGauges {
    private static final List<String> KINDS = List.of(ExpiryWatch.CERTIFICATE, ExpiryWatch.TOKEN);

    private CredentialGauges() {}

    static void add(MetricFactory factory, Supplier<List<ExpiringCredential>> current) {
        factory.gauge(
                "muster_client_credentials_expiring",
                "Credentials that clients of this node use and that expire within 30 days, without short-lived ones.",
                series -> KINDS.forEach(kind ->
                        series.call((double) expirySeconds(current.get(), kind).count(), kind)),
                "kind");
        factory.gauge(
                "muster_client_credential_expiry_timestamp_seconds",
                "When the first of these credentials expires. 0 without one.",
                series -> KINDS.forEach(kind -> series.call(
                        (double) expirySeconds(current.get(), kind).min().orElse(0), kind)),
                "kind");
    }

    private static LongStream expirySeconds(List<ExpiringCredential> all, String kind) {
        return all.stream()
                .filter(each -> !each.getShortLived() && each.getKind().equals(kind))
                .mapToLong(each -> each.getExpiresMillis() / 1_000);
    }
}
