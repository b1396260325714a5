// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.host.probe.ProbeRequest.Protocol;
import dev.muster.host.probe.ProbeRequest.Sender;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The responses to probes. */
final class ProbeFuzzTest implements FuzzTarget {
    private static final int RESPONSE_BYTES = 128 * 1024;

    /** The frames of HTTP/2: settings, headers with status 200, the message SERVING, and trailers with grpc-status 0. */
    private static final String SERVING = "000000040000000000" + "00000101040000000388"
            + "00000700000000000300000000020801" + "00000f010500000003000b677270632d7374617475730130";

    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(
                probe(Sender.CHECKER, Protocol.HTTP)
                        .samples(
                                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.0 204 No Content\r\n\r\n",
                                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
                                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"),
                probe(Sender.KEEPER, Protocol.HTTP).samples("HTTP/1.0 302 Found\r\nA: b\r\n\r\n"),
                probe(Sender.CHECKER, Protocol.GRPC).sample(HexFormat.of().parseHex(SERVING)),
                probe(Sender.CHECKER, Protocol.POSTGRES).samples("R\0\0\0\b\0\0\0\3", "E\0\0\0\21C28000\0Mnone\0\0"));
    }

    private static Parser probe(Sender sender, Protocol protocol) {
        ProbeRequest request = new ProbeRequest(sender, protocol, "target", "/", null);
        return Parser.ofBytes(sender + "-" + protocol, response -> passes(request, response))
                .upTo(RESPONSE_BYTES);
    }

    /** A probe has exactly one outcome, and the target cannot make it unknown. */
    private static boolean passes(ProbeRequest request, byte[] response) throws Exception {
        List<ProbeOutcome> outcomes = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(false, false);
        new ProbeConnection(request, outcomes::add).addHandlers(channel.pipeline());
        channel.register();
        if (response.length > 0) {
            channel.writeInbound(Unpooled.wrappedBuffer(response));
        }
        channel.unsafe().closeForcibly();
        channel.pipeline().fireChannelInactive();
        channel.finishAndReleaseAll();
        assertThat(outcomes).singleElement().isNotInstanceOf(ProbeOutcome.Unknown.class);
        return outcomes.get(0) instanceof ProbeOutcome.Passed;
    }
}
