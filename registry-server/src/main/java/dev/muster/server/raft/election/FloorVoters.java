// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import dev.muster.internal.v1.PeerView;
import dev.muster.reserved.FeatureLevels;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides whom a candidate asks for a vote. A leader raises a cluster to {@link FeatureLevels#FLOOR}, which ends each member that lacks
 * that level. So below the floor a node asks only members that report support of it, and wins only if these are a majority. Stateless.
 */
public final class FloorVoters {
    /** What a view without a feature level stands for. */
    private static final int UNREPORTED_LEVEL = 6;

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private FloorVoters() {}

    /**
     * Returns whether a member may be asked. Below the floor, blocks until the member has answered or the timeout has passed.
     *
     * @param activeLevel the level of the applied state; 0 if nothing is applied, when the log may have any level
     * @param view asks the member for its view, with a timeout
     */
    public static boolean mayAsk(int activeLevel, Function<Duration, CompletableFuture<Optional<PeerView>>> view) {
        return activeLevel >= FeatureLevels.FLOOR
                || view.apply(TIMEOUT)
                        .join()
                        .filter(answer ->
                                Math.max(answer.getSupportedFeatureLevel(), UNREPORTED_LEVEL) >= FeatureLevels.FLOOR)
                        .isPresent();
    }
}
