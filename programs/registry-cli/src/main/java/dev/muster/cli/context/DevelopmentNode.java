// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.client.BackupNeeds;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.MusterException;

/** Recognizes the node of {@code muster server --dev}, for which advice about backups and further nodes would only confuse. Stateless. */
public final class DevelopmentNode {
    private DevelopmentNode() {}

    /** Returns whether the client talks to a node that deletes its data when it stops. False if no node answers, so the advice stays. */
    public static boolean isAt(ClusterAdmin cluster) {
        try {
            return cluster.backupNeeds().filter(BackupNeeds::temporary).isPresent();
        } catch (MusterException e) {
            return false;
        }
    }
}
