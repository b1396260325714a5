// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SelfProbeTest {
    private final List<String> done = new ArrayList<>();
    private CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> port = CompletableFuture.completedFuture(null);
    private Optional<Evidence> evidence = Optional.empty();
    private final SelfProbe probe = new SelfProbe(
            List.of(
                    new HealthCheck("the disk hangs", () -> disk),
                    new HealthCheck("the port does not answer", () -> port)),
            new SelfProbe.Node() {
                @Override
                public void setDegraded(Optional<String> reason) {
                    done.add(reason.map(text -> "grey: " + text).orElse("not grey"));
                }

                @Override
                public void report(String text) {
                    done.add("report");
                }
            },
            newest -> evidence = newest);

    @Test
    void nodeThatIsWellIsLeftAlone() {
        run(100);
        assertThat(done).isEmpty();
    }

    @Test
    void nodeWhoseDiskHangsIsDegradedAndUnfitToLead() {
        disk = new CompletableFuture<>();
        run(HealthCheck.THRESHOLD);
        assertThat(done).as("the first run only starts the attempts").isEmpty();
        run(10);
        assertThat(done).containsExactly("grey: the disk hangs for 5 s", "report");
        assertThat(evidence).contains(Evidence.of("the disk hangs for 5 s"));
    }

    @Test
    void nodeWhosePortRefusesIsDegraded() {
        port = CompletableFuture.failedFuture(new IllegalStateException("refused"));
        run(HealthCheck.THRESHOLD + 1);
        assertThat(done).containsExactly("grey: the port does not answer for 5 s: refused", "report");
    }

    @Test
    void nodeTakesItselfBackWhenAllHasGoneWellForAWhile() {
        disk = new CompletableFuture<>();
        run(HealthCheck.THRESHOLD + 1);
        disk.complete(null);
        run(HealthCheck.THRESHOLD - 1);
        assertThat(done).hasSize(2);
        run(1);
        assertThat(done).endsWith("not grey", "report");
        assertThat(evidence).isEmpty();
    }

    @Test
    void attemptThatEndsWhileItIsLookedAtIsNoFailure() {
        disk = new CompletableFuture<>() {
            @Override
            public boolean isDone() {
                boolean before = super.isDone();
                complete(null);
                return before;
            }
        };
        run(HealthCheck.THRESHOLD + 1);
        assertThat(done).isEmpty();
    }

    @Test
    void shortHangAndSingleFailuresAreNoReason() {
        for (int i = 0; i < 10; i++) {
            disk = new CompletableFuture<>();
            port = CompletableFuture.failedFuture(new IllegalStateException("refused"));
            run(HealthCheck.THRESHOLD - 1);
            disk.complete(null);
            disk = CompletableFuture.completedFuture(null);
            port = CompletableFuture.completedFuture(null);
            run(2);
        }
        assertThat(done).isEmpty();
    }

    private void run(int times) {
        for (int i = 0; i < times; i++) {
            probe.run();
        }
    }
}
