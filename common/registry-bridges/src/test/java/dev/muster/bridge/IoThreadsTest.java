// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class IoThreadsTest {
    @Test
    void shutdownThatBeginsDuringATaskClosesTheSockets() throws InterruptedException {
        IoThreads threads = new IoThreads("test", 1);
        Channel socket = threads.register(new NioSocketChannel()).sync().channel();

        threads.execute(() -> {
            var _ = threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        });

        assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(socket.isOpen()).isFalse();
    }
}
