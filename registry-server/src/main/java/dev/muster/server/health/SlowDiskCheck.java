// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.leadership.Evidence;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Detects that the disk of this node is slow, and that of another member much faster. A slow disk of the leader delays
 * every write. A slow disk of a follower delays none, because the other nodes form a majority. If all disks are slow,
 * no node is at fault.
 *
 * <p>A disk counts as fast only if it has been fast for a while. Otherwise leadership would move in circles between equal
 * disks that are slow only while their node leads. Confined to one thread.
 *
 * <p>The other disk has to have taken a quarter of the leader's time or less in the last two minutes. Leadership goes
 * to the fastest disk whose node has no fault.
 */
final class SlowDiskCheck {
    /** The lowest write latency that counts as slow. A leader with a lower latency keeps leading, even if other disks are faster. */
    static final int SLOW_MILLIS = 100;

    /** How many times faster the disk of the new leader has to be. */
    static final int MIN_SPEEDUP = 4;

    /**
     * The length, in checks, of a window over which the highest disk latency of each member is kept. The current and the previous
     * window count, so one slow write affects between this many checks and twice as many.
     */
    static final int MEMORY = 120;

    private final IntSupplier ownMillis;
    private final Consumer<String> report;
    private boolean reported;
    private int checks;
    /** The highest latency of each other member in the current window of {@code MEMORY} checks; {@code earlier} is the previous window. */
    private Map<String, Integer> recent = new HashMap<>();

    private Map<String, Integer> earlier = Map.of();

    /** {@code ownMillis} is the duration of a small write to the disk of this node, in milliseconds; 0 if unknown. */
    SlowDiskCheck(IntSupplier ownMillis, Consumer<String> report) {
        this.ownMillis = ownMillis;
        this.report = report;
    }

    /**
     * Compares the disk latencies once, and returns evidence if the disk of this node is slow and another one is much faster.
     * Only a leader also reports that to the event log.
     *
     * @param members the duration of a small write in milliseconds, 0 if unknown, for each other member that serves, by node name
     */
    Optional<Evidence> check(boolean leads, Map<String, Integer> members) {
        remember(members);
        int own = ownMillis.getAsInt();
        List<String> faster = members.entrySet().stream()
                .filter(other -> other.getValue() > 0)
                .map(Map.Entry::getKey)
                .filter(other -> own >= SLOW_MILLIS && highestMillis(other) * MIN_SPEEDUP <= own)
                .sorted(Comparator.comparingInt(this::highestMillis).thenComparing(Comparator.naturalOrder()))
                .toList();
        Optional<String> problem = faster.stream()
                .findFirst()
                .map(fastest -> "the disk needs " + own + " ms for a small write, and that of " + fastest + " needs "
                        + highestMillis(fastest) + " ms");
        boolean isSlowLeader = leads && problem.isPresent();
        if (isSlowLeader && !reported) {
            report.accept("HOST_GREY: " + problem.orElseThrow());
        }
        reported = isSlowLeader;
        return problem.map(text -> Evidence.of(text, faster, "no member has a faster disk"));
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
