// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.gson.JsonObject;
import dev.muster.bridge.ConsulTags;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.bridge.consul.QueryParser;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import dev.muster.v1.Instance;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What clients of Consul send, and the entry in the metadata, which any client can write. */
final class ConsulFuzzTest implements FuzzTarget {
    private static final String WITH_TTL = """
            {"ID":"o 1","Name":"orders","Address":"[::1]","Port":80,"Tags":["a,b","c\\\\"],"Meta":{"secure":"true"},\
            "Weights":{"Passing":3},"TaggedAddresses":{"lan":{"Address":"h","Port":1}},"Connect":{},\
            "Checks":[{"TTL":"1m0.5s","Status":"warning","deregister_critical_service_after":60000000000},{"TCP":"h:1"}]}""";

    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(
                Parser.ofText("service", body -> register(body).hasKey())
                        .refusingWith(Rejection.class)
                        .upTo(Limits.MAX_FRAME_BYTES)
                        .rounds(256)
                        .samples(
                                WITH_TTL,
                                withCheck("'HTTP':'https://h:8443/health?a#b','TLSSkipVerify':true,'Interval':'5s'"),
                                withCheck("'GRPC':'h:90/orders','GRPCUseTLS':true,'Timeout':'1.5s'"),
                                withCheck("'TCP':'H:80','FailuresBeforeCritical':2,'SuccessBeforePassing':3"))
                        .findings(
                                withCheck("'TTL':'" + "1.1s".repeat(20_000) + "'"),
                                withCheck("'HTTP':'http://" + "h".repeat(100_000) + "#\\n'")),
                Parser.ofText("entry", ConsulFuzzTest::readEntry)
                        .upTo(Limits.MAX_METADATA_BYTES)
                        .samples(register(WITH_TTL).getMetadataOrThrow(ConsulEntry.METADATA_NAME)),
                QueryParser.create(),
                Parser.ofText(
                                "path",
                                path -> AgentCall.of(path)
                                        .map(call -> AgentInstance.instanceId(call.id(path), "10.0.0.5"))
                                        .isPresent())
                        .refusingWith(Rejection.class)
                        .samples("/v1/agent/check/pass/service:o%201", "/v1/agent/service/deregister/a/b+c"));
    }

    private static String withCheck(String check) {
        return ("{'Name':'orders','Address':'h','Port':80,'Check':{" + check + "}}").replace('\'', '"');
    }

    private static Instance register(String body) {
        PostedService posted = PostedService.of(ConsulJsonReader.parse(body), "10.0.0.5", "");
        Instance instance = posted.with(posted.firstStatus(), posted.entry());
        var _ = ConsulTags.of(instance);
        return instance;
    }

    private static boolean readEntry(String text) {
        Optional<ConsulEntry> entry = ConsulEntry.of(Instance.newBuilder()
                .putMetadata(ConsulEntry.METADATA_NAME, text)
                .build());
        entry.ifPresent(found -> found.addAddresses(new JsonObject(), "TaggedAddresses"));
        return entry.map(ConsulEntry::toMetadata).isPresent();
    }
}
