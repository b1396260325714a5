// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class StatusesTest {
    @Test
    void textOfAStatusNamesNoClasses() {
        assertThat(Statuses.text(Status.UNAVAILABLE
                        .withDescription("io exception")
                        .withCause(new IOException("Connection refused: /10.0.0.1:7440"))))
                .isEqualTo("UNAVAILABLE: Connection refused: /10.0.0.1:7440");
        assertThat(Statuses.text(Status.UNAVAILABLE.withDescription("Connection closing while performing protocol"
                        + " negotiation for [NettyClientHandler#0, DefaultChannelPipeline$TailContext#0]")))
                .isEqualTo("UNAVAILABLE: Connection closing while performing protocol negotiation");
        assertThat(Statuses.text(Status.DEADLINE_EXCEEDED.withDescription(
                        "CallOptions deadline exceeded after 4.999917234s. Name resolution delay 0.000001 seconds.")))
                .isEqualTo("DEADLINE_EXCEEDED: deadline exceeded after 4.999917234s");
    }
}
