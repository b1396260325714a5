// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.node.Ports;
import dev.muster.testing.TestNode;
import dev.muster.testing.history.Operation.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Asks for the servers of a service over TCP, which has the longest answers of DNS. */
record DnsRead(String service) implements Read {
    private static final int SRV = 33;

    @Override
    public Call start(TestNode node) {
        try {
            ByteArrayOutputStream query = new ByteArrayOutputStream();
            query.write(new byte[] {0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0});
            for (String label : List.of(service, "service", "muster", "")) {
                query.write(label.length());
                query.write(label.getBytes(StandardCharsets.US_ASCII));
            }
            query.write(new byte[] {0, SRV, 0, 1});
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port() + Ports.DNS_OFFSET);
            socket.setSoTimeout(60_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeShort(query.size());
            query.writeTo(out);
            return new DnsCall(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record DnsCall(Socket socket) implements Call {
        @Override
        public void awaitBeginning() {
            // The system takes the whole answer, so a client cannot stall.
            var _ = finish();
        }

        @Override
        public Outcome finish() {
            try {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] response = in.readNBytes(in.readUnsignedShort());
                assertThat(ByteBuffer.wrap(response).getShort(6)).as("records").isPositive();
                return Outcome.COMPLETE;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
