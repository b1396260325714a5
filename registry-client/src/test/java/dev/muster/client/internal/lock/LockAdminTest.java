// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.LockStatus;
import dev.muster.client.internal.FakeNode;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.Lock;
import dev.muster.v1.RevokeLockResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class LockAdminTest extends LockFixture {
    private static <T> CompletableFuture<T> inThread(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
    }

    @Test
    void listHasAllPages() {
        var listed = inThread(() -> muster.client.lockAdmin().list().toList());

        FakeNode.take(node.lists, "List")
                .answer(ListLocksResponse.newBuilder()
                        .addLocks(Lock.newBuilder()
                                .setName("a")
                                .setOwner("p")
                                .setToken(7)
                                .setAcquiredAtMillis(5)
                                .setKept(true)
                                .setRemainingMillis(9)
                                .setWaiters(2))
                        .setNext("a")
                        .build());
        var second = FakeNode.take(node.lists, "List");
        second.answer(ListLocksResponse.newBuilder()
                .addLocks(Lock.newBuilder().setName("b").setRevoked(true))
                .build());

        assertThat(second.request().getAfter()).isEqualTo("a");
        assertThat(done(listed))
                .containsExactly(
                        new LockStatus(
                                "a",
                                "p",
                                7,
                                Instant.ofEpochMilli(5),
                                false,
                                true,
                                Optional.of(Duration.ofMillis(9)),
                                OptionalInt.of(2)),
                        new LockStatus("b", "", 0, Instant.EPOCH, true, false, Optional.empty(), OptionalInt.of(0)));
    }

    @Test
    void revocationTellsTheDelay() {
        var delay = inThread(() -> muster.client.lockAdmin().revoke("billing", false));

        var call = FakeNode.take(node.revocations, "Revoke");
        call.answer(RevokeLockResponse.newBuilder().setDelayMillis(900).build());

        assertThat(call.request().getNow()).isFalse();
        assertThat(done(delay)).isEqualTo(Duration.ofMillis(900));
    }
}
