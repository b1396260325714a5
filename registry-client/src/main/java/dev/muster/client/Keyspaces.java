// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.List;

/**
 * Administration of keyspaces. Thread-safe.
 *
 * <p>All methods block, at most for the request timeout, and throw a {@link MusterException} if the registry refuses
 * the request or does not answer. Reads show every write that was acknowledged before.
 */
public interface Keyspaces {
    /**
     * Creates a keyspace. If a keyspace with the same name, width, start and maximum exists, the call succeeds without
     * an effect, so it is safe to repeat. After a restore, the keyspace can begin closed; see {@link #allowNew}.
     *
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if a different keyspace of that name exists;
     *     with fate {@link MusterException.Fate#UNKNOWN} the keyspace may have been created
     */
    KeyspaceInfo create(KeyspaceSpec spec);

    /**
     * Creates a keyspace with a rate or a share, like {@link #create(KeyspaceSpec)}. An existing keyspace must have at
     * least this rate.
     */
    KeyspaceDetails create(KeyspaceDefinition definition);

    /**
     * Resumes a keyspace that is closed or retired. Older backups lack this change; see {@link BackupNeed}.
     *
     * @param name the name of the keyspace
     * @param from the next number to issue. It must be higher than all numbers that were issued after the backup was
     *     taken, including key sets and reserves that clients have not used yet; the skipped numbers are lost
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if the keyspace is not closed, and with
     *     {@link MusterException.Reason#INVALID} if the number is below the high-water mark or far above any plausible
     *     use; with fate {@link MusterException.Fate#UNKNOWN} the keyspace may have been resumed
     */
    KeyspaceInfo resume(String name, Key from);

    /**
     * Skips all numbers below {@code to}. Clients keep the numbers that they have. Older backups lack this change; see
     * {@link BackupNeed}. Safe to repeat.
     */
    KeyspaceDetails advance(String name, Key to);

    /**
     * Changes the maximum, or adds or raises the rate. Older backups lack this change; see {@link BackupNeed}. Safe
     * to repeat.
     */
    KeyspaceDetails update(String name, KeyspaceUpdate update);

    /**
     * Closes a keyspace, and removes it from the list. The registry keeps the high-water mark, so that the name never
     * issues a number again that it has issued. Safe to repeat.
     */
    KeyspaceDetails retire(String name);

    /**
     * Lets new keyspaces begin open again. After a restore, new keyspaces of fewer than 96 bits begin closed, because
     * they may have issued numbers after the backup. First create and {@link #resume} each keyspace that the backup
     * lacks. Safe to repeat.
     */
    void allowNew();

    /** Returns all keyspaces that are not retired, ordered by name. */
    List<KeyspaceInfo> list();

    /** Returns the keyspaces of {@link #list} with their details. */
    default KeyspaceOverview overview() {
        return overview(Consistency.LINEARIZABLE);
    }

    /** Like {@link #overview()}. With {@link Consistency#LOCAL}, the call also works without a majority. */
    KeyspaceOverview overview(Consistency consistency);

    /**
     * Returns one keyspace, also a retired one.
     *
     * @throws MusterException with {@link MusterException.Reason#NOT_FOUND} if the keyspace does not exist
     */
    KeyspaceDetails details(String name);

    /** Returns the ledger of a keyspace: the status of all numbers that were issued. */
    default KeyLedger ledger(String name) {
        return ledger(name, Instant.EPOCH);
    }

    /**
     * Returns the entries of a ledger that changed at or after a time of the registry's clock. The client reads the
     * ledger page by page, so ranges that change in the meantime may be missing.
     */
    KeyLedger ledger(String name, Instant since);
}
