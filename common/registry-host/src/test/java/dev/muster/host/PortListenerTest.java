// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class PortListenerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void portIsOpenOnlyWhileItListensAndAPortInUseIsNamed() throws IOException {
        int port;
        List<String> endpoints;
        AtomicBoolean listened = new AtomicBoolean();
        try (ServerSocket other = new ServerSocket(0, 1, LOOPBACK)) {
            port = other.getLocalPort();
            endpoints = List.of(LOOPBACK.getHostAddress() + ":" + port);
            assertThatIOException()
                    .isThrownBy(() ->
                            PortListener.listen(endpoints, () -> listened.set(true), InputStream.nullInputStream()))
                    .withMessageStartingWith("cannot listen at " + endpoints.get(0));
            assertThat(listened).isFalse();
        }
        Runnable connect = () -> {
            assertThatCode(() -> new Socket(LOOPBACK, port).close()).doesNotThrowAnyException();
            listened.set(true);
        };
        PortListener.listen(endpoints, connect, InputStream.nullInputStream());
        assertThat(listened).isTrue();
        assertThatCode(() -> new ServerSocket(port, 1, LOOPBACK).close()).doesNotThrowAnyException();
    }
}
