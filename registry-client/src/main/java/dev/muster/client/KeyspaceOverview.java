// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.List;

/**
 * The keyspaces that the caller may see. Immutable.
 *
 * @param keyspaces the keyspaces that are not retired, ordered by name
 * @param newOnesClosed whether new keyspaces of fewer than 96 bits begin closed; see {@link Keyspaces#allowNew}
 */
public record KeyspaceOverview(List<KeyspaceDetails> keyspaces, boolean newOnesClosed) {
    /** Copies the list. */
    public KeyspaceOverview {
        keyspaces = List.copyOf(keyspaces);
    }
}
