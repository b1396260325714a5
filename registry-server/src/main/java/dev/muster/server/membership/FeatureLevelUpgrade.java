// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.membership;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.RaiseFeatureLevel;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Raises the feature level of the cluster. Only the leader can do this. Every member must answer and support the new
 * level, because a node that does not support it could not apply the log any more. Thread-safe; no method blocks.
 */
public final class FeatureLevelUpgrade {
    private final Replica replica;
    private final Function<String, CompletableFuture<StatusResponse>> statusAt;

    /** {@code statusAt} requests the status of the node at host:port. */
    public FeatureLevelUpgrade(Replica replica, Function<String, CompletableFuture<StatusResponse>> statusAt) {
        this.replica = replica;
        this.statusAt = statusAt;
    }

    /** Completes when the level is active. {@code requested} may be 0 for the highest supported level. */
    public CompletableFuture<Result> raise(int requested, Stamp caller) {
        int active = replica.state().featureLevel();
        int level = requested == 0 ? Limits.FEATURE_LEVEL : requested;
        if (level < active || level > Limits.FEATURE_LEVEL) {
            throw Rejection.invalid(
                    "level", Integer.toUnsignedLong(level), active + ", the active one, to " + Limits.FEATURE_LEVEL);
        }
        // The check of the members is valid for this term only. If another leader takes over, the command is rejected.
        long term = replica.leadership().term();
        return check(level)
                .thenCompose(nothing -> replica.submit(Command.newBuilder()
                        .setStamp(caller.toBuilder().setTerm(term))
                        .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level))
                        .build()));
    }

    /** Completes if all members support the level. Otherwise it fails with all problems. */
    private CompletableFuture<Void> check(int level) {
        List<CompletableFuture<@Nullable String>> problems = replica.members().stream()
                .filter(member -> !member.node().equals(replica.node()))
                .map(member -> problem(member, level))
                .toList();
        return CompletableFuture.allOf(problems.toArray(CompletableFuture<?>[]::new))
                .thenAccept(nothing -> refuseIfAny(
                        level,
                        problems.stream()
                                .map(CompletableFuture::join)
                                .filter(Objects::nonNull)
                                .collect(Collectors.joining("; "))));
    }

    private static void refuseIfAny(int level, String problems) {
        if (!problems.isEmpty()) {
            throw ReplicaException.of(
                    Reason.REASON_UNSUPPORTED,
                    "feature level " + level + " needs the support of every member: " + problems
                            + "; nothing was changed; upgrade and start these nodes, or remove those that will not"
                            + " return with 'muster members remove', then try again");
        }
    }

    /** Returns why the member cannot apply commands of the level; null if it can. */
    private CompletableFuture<@Nullable String> problem(Peer member, int level) {
        String name = "node " + member.node() + " (" + member.clientAddress() + ")";
        return statusAt.apply(member.clientAddress()).handle((status, failure) -> {
            if (failure != null) {
                return name + " does not answer";
            }
            int supported = status.getSupportedFeatureLevel();
            return supported < level
                    ? name + " runs version " + status.getVersion() + ", which supports level " + supported
                    : null;
        });
    }
}
