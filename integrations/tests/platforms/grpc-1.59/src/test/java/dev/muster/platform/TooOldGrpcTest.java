// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Test;

/** Runs a program with the newest gRPC that the name resolver does not support. */
final class TooOldGrpcTest {
    @Test
    void aChannelToAServiceIsRefusedWithTheReason() {
        assertEquals(
                "channels to services in Muster need gRPC 1.60 or newer, but the program has 1.59.0",
                assertThrows(IllegalStateException.class, () -> connect("muster:///orders"))
                        .getMessage());
    }

    @Test
    void otherChannelsAreCreatedAsBefore() {
        ManagedChannel channel = connect("127.0.0.1:8080");
        assertEquals("127.0.0.1:8080", channel.authority());
        channel.shutdownNow();
    }

    private static ManagedChannel connect(String target) {
        return ManagedChannelBuilder.forTarget(target).usePlaintext().build();
    }
}
