// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.memory.MemoryBudget;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResponseWriterTest {
    private final MemoryBudget budget = new MemoryBudget(1 << 20, () -> 0);
    private final List<ChannelPromise> unread = new ArrayList<>();
    private final EmbeddedChannel connection = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
            unread.add(written);
        }
    });
    private final ResponseWriter writer = new ResponseWriter(connection, budget);

    @BeforeEach
    void stopTheClock() {
        connection.freezeTime();
    }

    @Test
    void aClientThatDoesNotReadCountsUntilItIsClosed() {
        writer.write("chunk", 1_000, () -> {});
        pass(29);
        assertThat(connection.isOpen()).isTrue();
        assertThat(budget.used()).isEqualTo(1_000);

        pass(1);

        assertThat(connection.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"50000, true", "25000, false"})
    void onlyAClientWithTheMinimumRateStays(int bytesPerSecond, boolean stays) {
        for (int second = 0; second < 100 && connection.isOpen(); second++) {
            writer.write("chunk", bytesPerSecond, () -> {});
            pass(1);
            unread.remove(0).setSuccess();
        }

        assertThat(connection.isOpen()).isEqualTo(stays);
        assertThat(budget.used()).isZero();
    }

    private void pass(int seconds) {
        connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
        connection.runPendingTasks();
    }
}
