// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import dev.muster.core.apply.Registry;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Command;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.Consistency;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ValidationTest {
    private static final Validation RULES = Validation.forFeatureLevel(Limits.FEATURE_LEVEL);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "0",
                "Web-1",
                "a.b_c-d",
                "192.168.1.5:orders:8080",
                "MacBook-Pro.local:orders:0",
                "0:0:0:0:0:0:0:1%lo:orders:8080",
                "10.0.0.5#8080#DEFAULT#DEFAULT_GROUP@@orders",
                "orders-7d9f8b6c5d-x2x4z"
            })
    void idsOfOtherRegistriesPass(String id) {
        assertThatCode(() -> RULES.register(withId(id))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "a b", "a/b", "-a", "a-", ".a", "a.", "_", ":", "a..b", "@a", "\u00e4", "a\n", "a\u0000", "\ud800",
                "a\"b", "a'b", "a;b", "a$b", "a\\b"
            })
    void otherIdsAreRefused(String id) {
        assertInvalid(() -> RULES.register(withId(id)), "instance.key.id: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "Orders", "ORDER-SERVICE", "order.Service_2"})
    void serviceNamesPassInAnyLetterCase(String service) {
        assertThatCode(() -> RULES.service("", service)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a:b", "-a", "a/b", "a..b", "\u00c4", "\u0130"})
    void otherServiceNamesAreRefused(String service) {
        assertInvalid(() -> RULES.service("", service), "service: ");
    }

    @Test
    void rulesOfLevelOneAreThoseOfTheFirstRelease() {
        Validation first = Validation.forFeatureLevel(1);
        assertInvalid(() -> first.register(withId("A")), "(expected: 1 to 128 of a-z, 0-9, '.', '_', '-', begins");
        assertInvalid(() -> first.service("", "Orders"), "service: \"Orders\" (expected: 1 to 128 of a-z, 0-9");
        assertThatCode(() -> first.register(withEndpoint(endpoint().setHost("10.0.0.5:8080"))))
                .doesNotThrowAnyException();
    }

    @Test
    void namesAreBounded() {
        assertThatCode(() -> RULES.register(withId("a".repeat(128)))).doesNotThrowAnyException();
        assertInvalid(() -> RULES.register(withId("a".repeat(129))), "(expected: 1 to 128 letters");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1",
                "web.example",
                "WEB",
                "a_b",
                "::1",
                "1::",
                "2001:DB8::1",
                "::ffff:10.0.0.1",
                "1:2:3:4:5:6:7:8",
                "1:2:3:4:5:6:10.0.0.1",
                "x--y",
                "1a",
                "a.b1",
                "web.example."
            })
    void hostsThatCanBeReachedPass(String host) {
        assertThatCode(() -> RULES.register(withEndpoint(endpoint().setHost(host))))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0.0.0.0",
                "::",
                "0:0:0:0:0:0:0:0",
                "::0",
                "0",
                "[::1]",
                "10.0.0.5:8080",
                "localhost:8080",
                "dead:beef",
                ":1",
                "1:",
                "1:2:3:4:5:6:7:8:9",
                "1::2::3",
                ":::1",
                "1:2:3:4:5:6:7::8",
                "1:2:3:4:5:6:7:10.0.0.1",
                "10.0.0.1::",
                "12345::",
                "10.0.0.256",
                "10.0.0",
                "010.0.0.5",
                "10.0.0.5.",
                "a.1",
                "host-",
                "a-.b",
                "a b",
                "a/b",
                "a@b",
                "fe80::1%eth0",
                "a..b",
                "-a",
                ".a",
                "a\n",
                "\u202eb",
                "\u00e4.example"
            })
    void otherHostsAreRefused(String host) {
        assertInvalid(() -> RULES.register(withEndpoint(endpoint().setHost(host))), "instance.endpoints[0].host: ");
    }

    @Test
    void hostsAreBounded() {
        assertInvalid(() -> RULES.register(withEndpoint(endpoint().setHost("a".repeat(254)))), "1 to 253 characters");
    }

    @Test
    void endpointsAreBoundedAndTheirNamesUnique() {
        assertInvalid(
                () -> RULES.register(RegisterRequest.newBuilder()
                        .setInstance(instance().clearEndpoints())
                        .build()),
                "instance.endpoints: 0 (expected: 1 to 16)");
        Instance.Builder many = instance();
        for (int i = 0; i < 16; i++) {
            many.addEndpoints(endpoint().setName("e" + i));
        }
        assertInvalid(
                () -> RULES.register(
                        RegisterRequest.newBuilder().setInstance(many).build()),
                "instance.endpoints: 17 (expected: 1 to 16)");
        assertInvalid(
                () -> RULES.register(RegisterRequest.newBuilder()
                        .setInstance(instance().addEndpoints(endpoint()))
                        .build()),
                "instance.endpoints[1].name: \"grpc\" (expected: each name once)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\tb", "a\nb", "\u0000", "\u007f", "\u0085", "\u2028", "\u202a", "\u2069", "\u200f", "\ud800",
                "\udc00x", "\ufeff"
            })
    void textThatDoesNotPrintIsRefused(String text) {
        assertInvalid(() -> RULES.register(request(instance().setZone(text))), "instance.zone: ");
        assertInvalid(() -> RULES.register(request(instance().putMetadata("k", text))), "instance.metadata[k]: ");
        assertInvalid(() -> Validation.clientName(text), "client_name: ");
    }

    @Test
    void textInAnyLanguagePasses() {
        assertThatCode(() -> RULES.register(request(instance()
                        .setZone("B\u00fcro \u6771\u4eac \ud83d\ude00".concat("x".repeat(100)))
                        .putMetadata("\u0646\u0635", "\u05d0"))))
                .doesNotThrowAnyException();
    }

    @Test
    void charactersOutsideTheBasicPlaneCountOnce() {
        assertThatCode(() -> Validation.clientName("\ud83d\ude00".repeat(128))).doesNotThrowAnyException();
        assertInvalid(() -> Validation.clientName("\ud83d\ude00".repeat(129)), "at most 128 characters");
    }

    @Test
    void metadataIsBounded() {
        Instance.Builder many = instance();
        for (int i = 0; i <= 64; i++) {
            many.putMetadata("k" + i, "");
        }
        assertInvalid(() -> RULES.register(request(many)), "instance.metadata: \"65 pairs\"");
        assertThatCode(() -> RULES.register(request(instance().putMetadata("k", "v".repeat(4095)))))
                .doesNotThrowAnyException();
        assertInvalid(
                () -> RULES.register(request(instance().putMetadata("k", "v".repeat(4096)))),
                "instance.metadata: \"4097 bytes\" (expected: at most 4096 bytes together)");
        assertInvalid(() -> RULES.register(request(instance().putMetadata("", "v"))), "instance.metadata key: ");
        assertInvalid(
                () -> RULES.register(request(instance().putMetadata("k".repeat(129), "v"))), "instance.metadata key: ");
    }

    @Test
    void aBatchIsBounded() {
        assertInvalid(() -> RULES.batch(BatchRequest.getDefaultInstance()), "changes: 0 (expected: 1 to 128)");
        BatchRequest.Builder many = BatchRequest.newBuilder();
        for (int i = 0; i < 129; i++) {
            many.addChanges(Change.newBuilder().setRegister(withId("i" + i)));
        }
        assertInvalid(() -> RULES.batch(many.build()), "changes: 129 (expected: 1 to 128)");
        assertInvalid(
                () -> RULES.batch(BatchRequest.newBuilder()
                        .addChanges(Change.newBuilder().setRegister(withId("a")))
                        .addChanges(Change.newBuilder()
                                .setRegister(RegisterRequest.newBuilder()
                                        .setInstance(instance()
                                                .setKey(InstanceKey.newBuilder()
                                                        .setNamespace("default")
                                                        .setService("web")
                                                        .setId("a")))))
                        .build()),
                "changes[1]: key: \"default/web/a\" (expected: each instance once)");
    }

    @Test
    void anOperationIsBounded() {
        RegisterRequest.Builder large = withId("a").toBuilder();
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        large.getInstanceBuilder().putMetadata("k", "v".repeat(4_000));
        for (int i = 0; i < 20; i++) {
            large.getInstanceBuilder().getKeyBuilder().setId("i" + i);
            batch.addChanges(Change.newBuilder().setRegister(large));
        }
        assertInvalid(() -> RULES.batch(batch.build()), "(expected: at most 65536 bytes when encoded)");
    }

    @Test
    void unknownFieldsAreNotDroppedInSilence() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        assertThatThrownBy(() -> RULES.register(request(instance().setUnknownFields(unknown))))
                .isInstanceOfSatisfying(
                        Rejection.class, e -> assertThat(e.reason()).isEqualTo(Reason.REASON_UNSUPPORTED))
                .hasMessageContaining("field 999 of instance");
        RegistryState state = Commands.cluster(Limits.defaultSettings());
        Command command = Commands.register(state, "web", "a").toBuilder()
                .setUnknownFields(unknown)
                .build();
        assertThat(Registry.apply(state, command).result().getError().getReason())
                .isEqualTo(Reason.REASON_UNSUPPORTED);
    }

    @Test
    void readsAreChecked() {
        assertThatCode(() -> RULES.lookup(
                        LookupRequest.newBuilder().setService("web").build()))
                .doesNotThrowAnyException();
        assertInvalid(() -> RULES.lookup(LookupRequest.getDefaultInstance()), "service: ");
        assertInvalid(
                () -> RULES.lookup(LookupRequest.newBuilder()
                        .setService("web")
                        .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_BOUNDED))
                        .build()),
                "read.max_age_millis: 0 (expected: 1 to 3600000)");
        assertInvalid(
                () -> RULES.lookup(LookupRequest.newBuilder()
                        .setService("web")
                        .setRead(ReadOptions.newBuilder().setConsistencyValue(9))
                        .build()),
                "read.consistency: ");
        assertInvalid(
                () -> RULES.lookup(LookupRequest.newBuilder()
                        .setService("web")
                        .setRead(ReadOptions.newBuilder().setMinRevision(-1))
                        .build()),
                "read.min_revision: \"18446744073709551615\"");
        assertInvalid(
                () -> RULES.listServices(
                        ListServicesRequest.newBuilder().setPageSize(1_001).build()),
                "page_size: 1001 (expected: 0 to 1000)");
    }

    @Test
    void messagesAreShortAndPrintable() {
        assertThatThrownBy(() -> RULES.register(withId("\u202e\n" + "x".repeat(10_000))))
                .hasMessageStartingWith("REASON_INVALID: instance.key.id: \"\\u202e\\u000axxx")
                .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(300));
    }

    private static void assertInvalid(Runnable check, String message) {
        assertThatThrownBy(check::run)
                .isInstanceOfSatisfying(
                        Rejection.class, e -> assertThat(e.reason()).isEqualTo(Reason.REASON_INVALID))
                .hasMessageContaining(message);
    }

    private static Instance.Builder instance() {
        return Commands.instance("web", "a").toBuilder();
    }

    private static Endpoint.Builder endpoint() {
        return Commands.instance("web", "a").getEndpoints(0).toBuilder();
    }

    private static RegisterRequest request(Instance.Builder instance) {
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }

    private static RegisterRequest withId(String id) {
        return request(Commands.instance("web", id).toBuilder());
    }

    private static RegisterRequest withEndpoint(Endpoint.Builder endpoint) {
        return request(instance().clearEndpoints().addEndpoints(endpoint));
    }
}
