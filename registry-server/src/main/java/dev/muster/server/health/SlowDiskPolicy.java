// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Transfers leadership from a node with a slow disk to a node with a much faster one. A slow disk of the leader delays
 * every write. A slow disk of a follower delays none, because the other nodes form a majority. If all disks are slow,
 * leadership stays.
 *
 * <p>A disk counts as fast only if it has been fast for a while. Otherwise leadership would move in circles between equal
 * disks that are slow only while their node leads. Confined to one thread.
 */
final class SlowDiskPolicy {
    /**
     * The write latency from which on a disk is slow. With a faster disk a node may lead, even if other disks are
     * faster.
     */
    static final int SLOW_MILLIS = 100;

    /** How many times faster the disk of the new leader has to be. */
    static final int MIN_SPEEDUP = 4;

    /** A slow disk is remembered for this number of checks, and for up to twice as many. */
    static final int MEMORY = 120;

    private final IntSupplier ownMillis;
    private final LeadershipTransfer leadership;
    private final Consumer<String> report;
    private boolean reported;
    private int checks;
    /** The highest latency of each other member since the last change of {@code earlier}. */
    private Map<String, Integer> recent = new HashMap<>();

    private Map<String, Integer> earlier = Map.of();

    /** {@code ownMillis} is the duration of a small write to the disk of this node, in milliseconds; 0 if unknown. */
    SlowDiskPolicy(IntSupplier ownMillis, LeadershipTransfer leadership, Consumer<String> report) {
        this.ownMillis = ownMillis;
        this.leadership = leadership;
        this.report = report;
    }

    /**
     * Compares the disks once. If this node leads, reacts to the result.
     *
     * @param members the duration of a small write in milliseconds, 0 if unknown, for each other member that could lead,
     *     by node name
     */
    void check(boolean leads, Map<String, Integer> members) {
        remember(members);
        int own = ownMillis.getAsInt();
        Optional<Map.Entry<String, Integer>> fastest = members.entrySet().stream()
                .filter(other -> other.getValue() > 0)
                .map(other -> Map.entry(other.getKey(), highestMillis(other.getKey())))
                .min(Comparator.comparing(Map.Entry::getValue));
        boolean slow = leads
                && own >= SLOW_MILLIS
                && fastest.isPresent()
                && fastest.get().getValue() * MIN_SPEEDUP <= own;
        if (slow) {
            if (!reported) {
                report.accept("HOST_GREY: the disk needs " + own + " ms for a small write, that of "
                        + fastest.get().getKey() + " " + fastest.get().getValue()
                        + " ms; the leadership is transferred to that node");
            }
            leadership.transferIfLeading(fastest.get().getKey());
        }
        reported = slow;
    }

    private void remember(Map<String, Integer> members) {
        if (++checks % MEMORY == 0) {
            earlier = recent;
            recent = new HashMap<>();
        }
        members.forEach((member, millis) -> recent.merge(member, millis, Math::max));
    }

    private int highestMillis(String member) {
        return Math.max(recent.getOrDefault(member, 0), earlier.getOrDefault(member, 0));
    }
}
