// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.core.replay.PastRules;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.RaiseFeatureLevel;
import dev.muster.internal.v1.SetQuota;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.reserved.FeatureLevels;
import java.util.Optional;

/** Creates the commands that a leader applies before it serves. In a new or restored cluster the first one also begins the epoch. Stateless. */
public final class TermStart {
    private TermStart() {}

    /**
     * Returns the command of a leader that has applied all entries of earlier terms.
     *
     * @param genesis what the configuration of the leader proposes for a new epoch
     * @param silenceMillis the time since the leader last heard its predecessor
     * @param electionMillis the time since it started the election
     */
    public static Command command(
            String node, Genesis genesis, RegistryState state, int silenceMillis, int electionMillis) {
        return Command.newBuilder()
                .setStamp(Stamp.newBuilder().setNode(node))
                .setTermStarted(TermStarted.newBuilder()
                        .setNode(node)
                        .setGenesis(fit(genesis, state))
                        .setSilenceMillis(silenceMillis)
                        .setElectionMillis(electionMillis))
                .build();
    }

    /**
     * Returns the next command that the state needs after the first one of the term; empty if the leader can serve. A cluster below
     * {@link FeatureLevels#FLOOR} is raised to that level, and then gets the quota that lower levels lack.
     */
    public static Optional<Command> next(String node, Genesis genesis, RegistryState state) {
        Command.Builder command =
                Command.newBuilder().setStamp(Stamp.newBuilder().setNode(node));
        if (state.featureLevel() < FeatureLevels.FLOOR) {
            return Optional.of(
                    command.setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.FLOOR))
                            .build());
        }
        return state.quota().isNone() && genesis.getQuotaBytes() > 0
                ? Optional.of(command.setSetQuota(SetQuota.newBuilder().setBytes(genesis.getQuotaBytes()))
                        .build())
                : Optional.empty();
    }

    /**
     * Adapts the proposed genesis to the state. If the state has a feature level, as that of a backup does, it keeps
     * this level, its quota and its access rules. Fields that need a higher feature level are cleared, because the core
     * rejects a genesis with a higher level than the state, or with a field of such a level.
     */
    private static Genesis fit(Genesis genesis, RegistryState state) {
        Genesis.Builder fitted = genesis.toBuilder();
        if (state.featureLevel() != 0) {
            fitted.setFeatureLevel(state.featureLevel())
                    .clearOperatorCertificate()
                    .clearQuotaBytes();
        }
        return (PastRules.at(fitted.getFeatureLevel()).hasSafeRestores() ? fitted : fitted.clearLockPauseMillis())
                .build();
    }
}
