// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bench.system.Clients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class MusterClientsTest {
    @Test
    void eachWriteFailsWhileTheNodeIsDown() throws IOException {
        // A socket that is bound and does not listen refuses connections.
        try (Socket down = new Socket()) {
            down.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (Clients clients =
                    new MusterClients.Factory(List.of(down.getLocalPort()), Clients.Habit.WATCHING).create(0, 1)) {
                for (int attempt = 0; attempt < 4; attempt++) {
                    assertThat(clients.write(0))
                            .failsWithin(Duration.ofSeconds(20))
                            .withThrowableOfType(ExecutionException.class)
                            .withMessageContaining("UNAVAILABLE");
                }
            }
        }
    }
}
