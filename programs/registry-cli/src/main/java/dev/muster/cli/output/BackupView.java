// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.backup.BackupSummary;
import java.time.Instant;
import java.util.List;

/** Formats backups as table rows, text and JSON. Stateless. */
public final class BackupView {
    /** Advice on getting a new backup. Commands append it to their reminder that older backups lack the change just made. */
    public static final String NEW_BACKUP =
            "'muster backup run' saves a new backup within a minute, and 'muster status' warns"
                    + " until then; without it, run 'muster backup save FILE' now";

    public static final Columns<BackupSummary> COLUMNS = Columns.<BackupSummary>none()
            .text("CLUSTER", BackupSummary::clusterId)
            .text("EPOCH", backup -> epoch(backup))
            .number("REVISION", backup -> Long.toUnsignedString(backup.revision()))
            .text("TIME", backup -> backup.time().toString())
            .number("SERVICES", backup -> Long.toString(backup.services()))
            .number("INSTANCES", backup -> Long.toString(backup.instances()))
            .number("SESSIONS", backup -> Long.toString(backup.sessions()))
            .number("KEYSPACES", backup -> Long.toString(backup.keyspaces()))
            .text("EVENTS", backup -> backup.firstEvent() + "-" + backup.lastEvent())
            .number("LEVEL", backup -> Integer.toString(backup.featureLevel()))
            .text("HASH", backup -> JsonFields.hex(backup.stateHash()))
            .number("BYTES", backup -> Long.toString(backup.bytes()))
            .details("HASH", "SESSIONS", "LEVEL", "EVENTS", "KEYSPACES", "EPOCH");

    private BackupView() {}

    /** Returns a summary in one line. */
    public static String sentence(String file, BackupSummary backup) {
        return file + ", revision " + Long.toUnsignedString(backup.revision()) + " of " + backup.time() + ", epoch "
                + epoch(backup) + ", cluster " + backup.clusterId() + ", " + Bytes.human(backup.bytes());
    }

    /** Prints which keyspaces would stay open and which would be closed if the backup were restored at this time. */
    public static void mentionKeyspaces(Output output, BackupSummary backup, Instant now) {
        List<String> closed = backup.closedKeyspaces(now);
        List<String> open = backup.narrowKeyspaces().stream()
                .filter(name -> !closed.contains(name))
                .toList();
        if (!open.isEmpty()) {
            output.printMessage(
                    "keyspaces that continue by their rate, if the clocks are right: " + String.join(", ", open));
            output.printMessage(
                    "if one of them was advanced, resumed or given a higher rate or a new burst after this backup, it can repeat numbers: run 'muster keys advance' before clients reach the cluster");
        }
        if (!closed.isEmpty()) {
            output.printMessage("closed until 'muster keys resume NAME --from NUMBER': " + String.join(", ", closed));
        }
        output.printMessage(KeyspaceView.NEW_ONES_CLOSED);
    }

    public static JsonObject json(String file, BackupSummary backup) {
        return new JsonFields()
                .text("file", file)
                .text("clusterId", backup.clusterId())
                .bits("epochId", backup.epochId())
                .number("epochOrdinal", backup.epochOrdinal())
                .number("revision", backup.revision())
                .time("time", backup.time())
                .number("term", backup.term())
                .number("index", backup.index())
                .number("featureLevel", backup.featureLevel())
                .number("services", backup.services())
                .number("instances", backup.instances())
                .number("sessions", backup.sessions())
                .number("keyspaces", backup.keyspaces())
                .texts("narrowKeyspaces", backup.closedKeyspaces(Instant.now()))
                .number("firstEvent", backup.firstEvent())
                .number("lastEvent", backup.lastEvent())
                .bits("stateHash", backup.stateHash())
                .number("bytes", backup.bytes())
                .toObject();
    }

    private static String epoch(BackupSummary backup) {
        return Long.toUnsignedString(backup.epochOrdinal()) + ":" + JsonFields.hex(backup.epochId());
    }
}
