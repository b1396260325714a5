// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.output.KeyspaceView;
import dev.muster.client.BackupNeed;
import dev.muster.client.Consistency;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceOverview;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the warnings about keyspaces. They need a request of their own, because the status of a node is public and has to be cheap.
 * Works without a majority. Stateless.
 */
public final class KeyspaceWarnings {
    private static final int MAX_NAMED = 10;

    private KeyspaceWarnings() {}

    /** Returns the warnings that the caller may see: an unfinished restore first, then closed keyspaces, then the fullest. */
    public static List<String> read(MusterClient client) {
        try {
            KeyspaceOverview visible = visible(client);
            List<String> named = shortened(visible.keyspaces().stream()
                    .sorted(Comparator.comparing((KeyspaceDetails keyspace) ->
                                    !keyspace.info().closed())
                            .thenComparingDouble(keyspace -> -keyspace.usedShare()))
                    .flatMap(keyspace -> keyspace.warning().stream())
                    .toList());
            return visible.newOnesClosed()
                    ? Stream.concat(Stream.of(KeyspaceView.NEW_ONES_CLOSED), named.stream())
                            .toList()
                    : named;
        } catch (MusterException e) {
            return isDenied(e) ? List.of() : List.of("the keyspaces could not be read: " + e.detail());
        }
    }

    /**
     * Lists the keyspaces. If that is denied, returns only whether new keyspaces begin closed: on a host, commands run with the keeper's
     * role, which may not list keyspaces.
     */
    private static KeyspaceOverview visible(MusterClient client) {
        try {
            return client.keyspaces().overview(Consistency.LOCAL);
        } catch (MusterException e) {
            if (!isDenied(e)) {
                throw e;
            }
            return new KeyspaceOverview(
                    List.of(),
                    client.cluster()
                            .backupNeed()
                            .filter(BackupNeed::newKeyspacesClosed)
                            .isPresent());
        }
    }

    private static boolean isDenied(MusterException e) {
        return e.reason() == MusterException.Reason.PERMISSION_DENIED
                || e.reason() == MusterException.Reason.UNAUTHENTICATED;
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
