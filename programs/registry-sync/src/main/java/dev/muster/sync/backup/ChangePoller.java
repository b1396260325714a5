// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.client.BackupNeeds;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Polls a node for the changes that the newest backup has to contain, such as those of keyspaces and access, and keeps
 * the last answer. For one thread at a time.
 */
final class ChangePoller {
    /** The polling interval. Polling is needed because the backup role may not read events, keyspaces or principals. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private final BackupContext context;
    private final MusterClient client;
    /** The last answer of a node; empty before the first one. */
    private Optional<BackupNeeds> needs = Optional.empty();

    private String lastWarning = "";

    ChangePoller(BackupContext context, MusterClient client) {
        this.context = context;
        this.client = client;
    }

    void poll() {
        try {
            needs = client.cluster().backupNeeds();
        } catch (MusterException unknown) {
            // Ignore the failure: no backup could be saved now either. The next poll asks again, and 'muster status'
            // warns of a missing change.
            return;
        }
        String warning = warningOfOldNode();
        if (!warning.isEmpty() && !warning.equals(lastWarning)) {
            context.log("warning: the node does not report changes of " + warning
                    + "; until the nodes are upgraded, run 'muster backup save' after such a change");
        }
        lastWarning = warning;
    }

    private String warningOfOldNode() {
        if (needs.isEmpty()) {
            return "keyspaces or of access (expected: release 0.8.0 or newer)";
        }
        return needs.get().access().isEmpty() ? "access (expected: release 0.8.0 or newer)" : "";
    }

    /** Returns whether a backup after a change is due according to the last answer. */
    boolean isChangeDue(Optional<GoodBackups> newest, Instant now) {
        return needs.filter(asked -> newest.map(good -> good.needAnother(asked, now))
                        .orElse(asked.keyspaces().changed()))
                .isPresent();
    }

    /** Returns whether the last answer came from another epoch than these backups. */
    boolean hasSeenOtherEpoch(Optional<GoodBackups> newest) {
        return needs.map(asked -> asked.keyspaces().position().epochId())
                .filter(epochId ->
                        newest.filter(good -> good.epochId() == epochId).isEmpty())
                .isPresent();
    }
}
