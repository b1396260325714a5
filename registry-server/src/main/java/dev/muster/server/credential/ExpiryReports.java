// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.credential;

import dev.muster.v1.ExpiringCredential;
import dev.muster.v1.ListExpiringResponse;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the responses that list expiring credentials, with a limited number of entries each. Pure functions. */
public final class ExpiryReports {
    static final int MAX_LISTED = 200;

    private ExpiryReports() {}

    /** Returns the answer of one node with these entries, which are in the order of {@link ExpiryWatch#list}. */
    public static ListExpiringResponse of(List<ExpiringCredential> entries) {
        int listed = Math.min(entries.size(), MAX_LISTED);
        return ListExpiringResponse.newBuilder()
                .addAllCredentials(entries.subList(0, listed))
                .setOmitted(entries.size() - listed)
                .build();
    }

    /** Returns the answer with its entries replaced by their count, for a caller that may not see them. */
    public static ListExpiringResponse hidden(ListExpiringResponse answer) {
        return answer.toBuilder()
                .clearCredentials()
                .setOmitted(total(answer))
                .setHidden(true)
                .build();
    }

    /**
     * Merges the responses of several nodes. Their counts of omitted entries are not added up, because the nodes may have omitted
     * the same credentials. The merged count is therefore only a lower bound.
     */
    public static ListExpiringResponse merge(List<ListExpiringResponse> answers) {
        Map<List<Object>, ExpiringCredential> distinct = new LinkedHashMap<>();
        for (ListExpiringResponse answer : answers) {
            for (ExpiringCredential each : answer.getCredentialsList()) {
                distinct.merge(
                        List.of(each.getName(), each.getKind(), each.getId(), each.getExpiresMillis()),
                        each,
                        ExpiryReports::join);
            }
        }
        ListExpiringResponse.Builder merged = of(distinct.values().stream()
                        .sorted(Comparator.comparing(ExpiringCredential::getShortLived)
                                .thenComparingLong(ExpiringCredential::getExpiresMillis))
                        .toList())
                .toBuilder();
        for (ListExpiringResponse answer : answers) {
            merged.setOmitted(Math.max(merged.getOmitted(), total(answer) - merged.getCredentialsCount()))
                    .setHidden(merged.getHidden() || answer.getHidden())
                    .addAllUnanswered(answer.getUnansweredList());
        }
        return merged.build();
    }

    /**
     * Merges two entries for the same credential. It is short-lived only if both say so, because a node that has just started mistakes
     * an old token for a short-lived one.
     */
    private static ExpiringCredential join(ExpiringCredential one, ExpiringCredential other) {
        return (one.getLastUsedMillis() >= other.getLastUsedMillis() ? one : other)
                .toBuilder()
                        .setShortLived(one.getShortLived() && other.getShortLived())
                        .build();
    }

    private static int total(ListExpiringResponse answer) {
        return answer.getCredentialsCount() + answer.getOmitted();
    }
}
