// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.memory.LeaderQuota;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster at feature level 4 with one session, whose leader finds the quota exceeded. */
final class LeaderQuotaTest {
    private static final long SESSION = 2;

    private RegistryState state = RegistryState.empty();
    /** What the leader has applied. The log may be ahead. */
    private RegistryState applied = state;

    private final List<Command> log = new ArrayList<>();
    private final LeaderQuota quota = new LeaderQuota(() -> applied);

    @BeforeEach
    void fill() {
        Genesis.Builder genesis =
                Genesis.newBuilder().setClusterId("a").setFeatureLevel(4).setSettings(Limits.defaultSettings());
        submit(Command.newBuilder()
                .setTermStarted(TermStarted.newBuilder().setNode("n1").setGenesis(genesis)));
        submit(Command.newBuilder().setOpenSession(OpenSession.newBuilder().setTtlMillis(9000)));
        submit(RaftGroupFixture.register("web", "first").toBuilder());
        applied = state;
        log.clear();
    }

    @Test
    void growthIsRefusedWithoutEnteringTheLogAndTheSessionGoesOn() {
        exceed();

        assertThat(submit(registration(1)).getError().getQuota()).isEqualTo(Quota.NAME);
        assertThat(log).noneMatch(Command::hasRegister);

        Command.Builder removal = registration(2)
                .setDeregister(DeregisterRequest.newBuilder()
                        .setKey(InstanceKey.newBuilder().setService("web").setId("first")));
        assertThat(submit(removal).hasDeregister()).isTrue();
        assertThat(state.catalog().instanceCount()).isZero();
    }

    @Test
    void repetitionOfAWriteThatIsNotAppliedYetGetsItsResult() {
        Result first = submit(registration(1));
        exceed();

        assertThat(first.hasRegister()).isTrue();
        assertThat(submit(registration(1))).isEqualTo(first);
    }

    private void exceed() {
        long bytes = applied.usedBytes() - 1;
        quota.set(new Quota(bytes, bytes, false));
    }

    private static Command.Builder registration(long sequence) {
        return RaftGroupFixture.register("web", "i" + sequence).toBuilder()
                .setSession(SESSION)
                .setSequence(sequence)
                .setDigest(sequence);
    }

    private Result submit(Command.Builder command) {
        command.setStamp(Stamp.newBuilder().setTerm(1).setTimeMillis(1));
        return quota.submit(command.build(), this::append).join();
    }

    private CompletableFuture<Result> append(Command command) {
        log.add(command);
        Outcome outcome = Registry.apply(state, command);
        state = outcome.state();
        return CompletableFuture.completedFuture(outcome.result());
    }
}
