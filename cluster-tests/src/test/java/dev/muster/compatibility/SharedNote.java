// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.HealthAdmin;
import dev.muster.client.MusterClient;

/** The note in which notifiers tell each other what they have sent. Nodes keep it only in memory, so no data folder has it. */
final class SharedNote {
    private SharedNote() {}

    /** Prints the content of the note. Argument: the endpoint of a node. */
    public static void main(String[] arguments) {
        try (MusterClient client =
                MusterClient.builder().endpoints(arguments[0]).connect()) {
            System.out.println(client.health()
                    .share(HealthAdmin.Note.NONE, "recording", false)
                    .content());
        }
    }
}
