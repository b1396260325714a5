// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.storage.DiskSpace;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the disk from becoming full during a write. While the free space is below the reserve, the node rejects
 * writes of clients and is unfit to lead. Below a quarter of the reserve the process ends, while
 * its files are still intact. Confined to one thread.
 *
 * <p>Ending right at the reserve would be an outage when all disks are low. Going on as a follower is not enough,
 * because the log of a follower grows, too.
 */
final class DiskSpaceMonitor {
    /** The operations of the node that this monitor needs. */
    interface Node {
        /** Rejects writes of clients with this reason; accepts them again if the reason is empty. */
        void rejectWrites(Optional<String> reason);

        /** Writes the text to the log of this node and to the event log of the cluster. */
        void report(String text);

        /** Ends the process. */
        void end(String reason);
    }

    private final DiskSpace disk;
    private final Node node;
    private final Consumer<Optional<Evidence>> evidence;
    private boolean low;

    DiskSpaceMonitor(DiskSpace disk, Node node, Consumer<Optional<Evidence>> evidence) {
        this.disk = disk;
        this.node = node;
        this.evidence = evidence;
    }

    /** Measures the free space once, reacts to it and returns it. */
    DiskSpace.Measurement check() {
        DiskSpace.Measurement space = disk.measure();
        if (space.isExhausted()) {
            node.end(space + "; after a restart the node waits until half of disk.reserve is free");
        } else if (space.isLow()) {
            reactToLowSpace(space);
        } else if (low && space.isAmple()) {
            low = false;
            node.rejectWrites(Optional.empty());
            node.report("enough space is free again: " + space);
        }
        evidence.accept(low ? Optional.of(Evidence.of(space.toString())) : Optional.empty());
        return space;
    }

    private void reactToLowSpace(DiskSpace.Measurement space) {
        if (!low) {
            low = true;
            node.rejectWrites(Optional.of(space + "; the node accepts writes again when enough space is free"));
            node.report(space + "; this node leads only if no other member can, and then rejects writes");
        }
    }
}
