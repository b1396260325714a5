// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.bridge.TextRequest;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.validation.Validation;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What clients of Eureka send, and the entry in the metadata, which any client can write. */
final class EurekaFuzzTest implements FuzzTarget {
    private static final String JSON = """
            {"instance":{"instanceId":"h 1:orders","hostName":"[::1]","ipAddr":"10.0.0.1","status":"STARTING",\
            "port":{"$":8080,"@enabled":"true"},"securePort":{"$":"443.0","@enabled":true},"vipAddress":"orders",\
            "dataCenterInfo":{"name":"Amazon","metadata":{"instance-id":"i-1","availability-zone":"a"}},\
            "leaseInfo":{"durationInSecs":90,"renewalIntervalInSecs":30},"lastDirtyTimestamp":"1700000000000",\
            "metadata":{"@class":"x","zone":"b","note":"a\\nb"}}}""";
    private static final String XML = """
            <?xml version="1.0"?><instance><instanceId>o1</instanceId><hostName>h</hostName><!-- c -->
            <status>UP</status><port enabled="true">8080</port><securePort enabled="false">443</securePort>
            <leaseInfo><durationInSecs>90</durationInSecs></leaseInfo>
            <metadata xmlns:n="u"><n:a>&amp;&#233;</n:a><b><![CDATA[<]]></b><c/></metadata></instance>""";

    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(
                registration("json", EurekaFormat.JSON).samples(JSON),
                registration("xml", EurekaFormat.XML).samples(XML),
                Parser.ofText("entry", EurekaFuzzTest::readEntry)
                        .upTo(Limits.MAX_METADATA_BYTES)
                        .samples(instance(EurekaFormat.JSON.read(JSON)).getMetadataOrThrow(EurekaEntry.METADATA_NAME)),
                Parser.ofText("path", EurekaFuzzTest::readPath)
                        .refusingWith(Rejection.class)
                        .samples("/apps/ORDERS/h%201:a+b", "/v2/namespaces/shop/apps/ORDERS/o1/"),
                Parser.ofText(
                                "token",
                                text -> BasicToken.of(new TextRequest(Map.of(), Map.of("authorization", text)))
                                        .isPresent())
                        .refusingWith(Rejection.class)
                        .samples("Basic dXNlcjp0b2tlbg=="));
    }

    private static Parser registration(String name, EurekaFormat form) {
        return Parser.ofText(name, body -> isListed(instance(form.read(body))))
                .refusingWith(Rejection.class)
                .upTo(Limits.MAX_FRAME_BYTES);
    }

    private static Instance instance(JsonObject body) {
        EurekaJsonReader posted = new EurekaJsonReader(body);
        InstanceName name = new InstanceName(ServiceName.of("", "orders"), EurekaInstance.id(posted));
        Validation.ttlMillis(EurekaLease.of(posted).ttlMillis());
        return EurekaInstance.read(name, posted, EurekaStatus.UNKNOWN);
    }

    /** One instance whose XML is unreadable would spoil the list for all clients. */
    private static boolean isListed(Instance instance) throws InvalidProtocolBufferException {
        RegisterRequest request = RegisterRequest.parseFrom(
                RegisterRequest.newBuilder().setInstance(instance).build().toByteString());
        Validation.forFeatureLevel(Limits.FEATURE_LEVEL).register(request);
        ByteString sent = ByteString.copyFromUtf8(XmlTree.write(
                "instance",
                EurekaInstance.write(
                        request.getInstance(), RegistryState.empty().access())));
        assertThatCode(() -> XmlTree.read(sent.toStringUtf8())).doesNotThrowAnyException();
        return true;
    }

    private static boolean readEntry(String entry) throws InvalidProtocolBufferException {
        Instance instance = instance(EurekaFormat.JSON.read(JSON)).toBuilder()
                .putMetadata(EurekaEntry.METADATA_NAME, entry)
                .build();
        try {
            return isListed(instance) && EurekaEntry.of(instance).isPresent();
        } catch (Rejection notRegistered) {
            return false;
        }
    }

    private static boolean readPath(String text) {
        // The HTTP port refuses a faulty percent encoding.
        EurekaPath path = EurekaPath.of(text.replaceAll("%(?!\\p{XDigit}{2})", "%25"));
        return path.form().equals("apps/APP/ID") && !path.instance().id().isEmpty();
    }
}
