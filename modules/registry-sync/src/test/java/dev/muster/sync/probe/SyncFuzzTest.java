// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Endpoint;
import dev.muster.config.check.Check;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import dev.muster.sync.file.InstanceFiles;
import dev.muster.sync.sites.SitesParser;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The responses to probes, the rules of a checker, and the files of {@code muster apply} and of a mirror. */
final class SyncFuzzTest implements FuzzTarget {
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
                probe("http", "http")
                        .samples("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.0 204 No Content\r\n\r\n"),
                probe("grpc", "grpc").sample(HexFormat.of().parseHex(SERVING)),
                probe("tcp", "postgres").samples("S", "N"),
                Parser.ofText(
                                "allow",
                                text -> AllowList.parse(List.of(text))
                                        .allows(InetAddress.getByAddress(new byte[] {10, 1, 0, 7}), 5432))
                        .refusingWith(IllegalArgumentException.class)
                        .upTo(1_024)
                        .samples("10.1.0.0/16, 10.2.0.7:5432,8000-8999", "[fd00::/8],[::ffff:10.1.0.7]:*"),
                Parser.ofBytes("instances", SyncFuzzTest::readInstances)
                        .upTo(Parser.YAML_BYTES)
                        .samples("""
                                owner: databases
                                namespace: shop
                                instances:
                                  - &first
                                    service: billing-db
                                    id: pg-1
                                    zone: "a"
                                    weight: 5
                                    metadata: {role: primary}
                                    endpoints:
                                      api: {host: 10.1.0.5, port: 8008, protocol: http}
                                    check: {http: api, path: /primary, every: 5s}
                                  - {<<: *first, id: pg-2}
                                ---
                                {owner: other, instances: []}
                                """, """
                                {
                                \t"owner": "o", "instances": [
                                \t\t{"service": "s", "id": "1", "endpoints": {"http": {"host": "h", "port": 80}}}]}
                                """),
                SitesParser.create());
    }

    private static Parser probe(String kind, String protocol) {
        ProbeTarget target =
                new ProbeTarget(Check.of(Map.of(kind, "main")), new Endpoint("main", protocol, "target", 80));
        return Parser.ofBytes(protocol, response -> passes(target, response)).upTo(RESPONSE_BYTES);
    }

    /** A probe has exactly one outcome, and the target cannot make it unknown. */
    private static boolean passes(ProbeTarget target, byte[] response) throws Exception {
        List<ProbeOutcome> outcomes = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(false, false);
        new ProbeConnection(target, new TargetTls(List.of()), outcomes::add).addHandlers(channel.pipeline());
        channel.register();
        if (response.length > 0) {
            channel.writeInbound(Unpooled.wrappedBuffer(response));
        }
        channel.unsafe().closeForcibly();
        channel.pipeline().fireChannelInactive();
        channel.finishAndReleaseAll();
        assertThat(outcomes).singleElement().isNotInstanceOf(ProbeOutcome.Unknown.class);
        return outcomes.contains(ProbeOutcome.PASSED);
    }

    private static boolean readInstances(byte[] bytes) {
        InstanceFiles files = new InstanceFiles("default");
        files.add("instances.yaml", new ByteArrayInputStream(bytes));
        return files.problems().isEmpty();
    }
}
