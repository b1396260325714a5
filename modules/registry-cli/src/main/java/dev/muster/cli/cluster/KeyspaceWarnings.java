// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.client.Consistency;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the warnings about keyspaces. They are no part of the status of a node, which is public and has to be cheap.
 * Works without a majority. Stateless.
 */
public final class KeyspaceWarnings {
    private static final int MAX_NAMED = 10;

    private KeyspaceWarnings() {}

    /** Returns those that the caller may see: closed keyspaces first, then the fullest. */
    public static List<String> read(MusterClient client) {
        try {
            return shortened(client.keyspaces().overview(Consistency.LOCAL).keyspaces().stream()
                    .sorted(Comparator.comparing((KeyspaceDetails keyspace) ->
                                    !keyspace.info().closed())
                            .thenComparingDouble(keyspace -> -keyspace.usedShare()))
                    .flatMap(keyspace -> keyspace.warning().stream())
                    .toList());
        } catch (MusterException e) {
            boolean isDenied = e.reason() == MusterException.Reason.PERMISSION_DENIED
                    || e.reason() == MusterException.Reason.UNAUTHENTICATED;
            return isDenied ? List.of() : List.of("the keyspaces could not be read: " + e.detail());
        }
    }

    private static List<String> shortened(List<String> all) {
        if (all.size() <= MAX_NAMED) {
            return all;
        }
        String rest =
                "these are " + MAX_NAMED + " of " + all.size() + " keyspaces with a warning; see 'muster keys ls'";
        return Stream.concat(all.stream().limit(MAX_NAMED), Stream.of(rest)).toList();
    }
}
