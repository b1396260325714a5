// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Header;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.Keyspace;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import dev.muster.v1.Principal;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.UpdateRequest;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageJsonTest {
    /** A file of the schema from which all others can be reached. */
    private static final List<FileDescriptor> SCHEMA = List.of(
            LookupResponse.getDescriptor().getFile(),
            Event.getDescriptor().getFile(),
            Keyspace.getDescriptor().getFile(),
            StatusResponse.getDescriptor().getFile(),
            Principal.getDescriptor().getFile());

    @Test
    void noTypeHasTwoFieldsWithOneName() {
        assertThat(SCHEMA)
                .flatMap(FileDescriptor::getMessageTypes)
                .allSatisfy(type -> assertThat(MessageFields.of(type)).isNotNull());
    }

    @Test
    void valuesHaveTheFormOfTheCommandLine() {
        Event event = Event.newBuilder()
                .setSequence(3)
                .setTimeMillis(1_767_225_600_000L)
                .setType(EventType.EVENT_TYPE_INSTANCE_REGISTERED)
                .setKey(InstanceKey.newBuilder()
                        .setNamespace("default")
                        .setService("a")
                        .setId("b"))
                .setKeys(NumberRange.newBuilder()
                        .setFirst(Number.newBuilder().setHigh(1))
                        .setLast(Number.newBuilder().setHigh(1).setLow(1)))
                .build();
        assertThat(MessageWriter.toJson(event))
                .contains("\"time\":\"2026-01-01T00:00:00Z\"")
                .contains("\"type\":\"instance-registered\"")
                .contains("\"namespace\":\"default\",\"service\":\"a\",\"id\":\"b\"")
                .contains("\"first\":\"18446744073709551616\",\"last\":\"18446744073709551617\"")
                .doesNotContain("status", "past");
        assertThat(MessageWriter.toJson(LookupResponse.newBuilder()
                        .setHeader(Header.newBuilder()
                                .setEpochId(0xabcL)
                                .setRevision(-1)
                                .setAgeMillis(-1))
                        .build()))
                .startsWith("{\"epochId\":\"0000000000000abc\",\"epochOrdinal\":0,"
                        + "\"revision\":18446744073709551615,\"ageMillis\":null");
    }

    @Test
    void requestsAreReadInTheSameForm() {
        assertThat(read("{\"first\":\"18446744073709551617\",\"last\":3}", ReturnKeysRequest.getDefaultInstance())
                        .getKeys())
                .isEqualTo(NumberRange.newBuilder()
                        .setFirst(Number.newBuilder().setHigh(1).setLow(1))
                        .setLast(Number.newBuilder().setLow(3))
                        .build());
        assertThat(read(
                                "{\"types\":\"instance-registered,client\",\"from\":\"2026-01-01T00:00:00Z\"}",
                                ListEventsRequest.getDefaultInstance())
                        .getFilter())
                .satisfies(filter -> {
                    assertThat(filter.getTypesList())
                            .containsExactly(EventType.EVENT_TYPE_INSTANCE_REGISTERED, EventType.EVENT_TYPE_CLIENT);
                    assertThat(filter.getFromMillis()).isEqualTo(1_767_225_600_000L);
                });
        assertThat(read("{\"at\":\"17\"}", LookupRequest.getDefaultInstance())
                        .getAt()
                        .getRevision())
                .isEqualTo(17);
        assertThat(read("{\"at\":\"2026-01-01T00:00:00Z\"}", LookupRequest.getDefaultInstance())
                        .getAt()
                        .getTimeMillis())
                .isEqualTo(1_767_225_600_000L);
        UpdateRequest update = read("{\"metadata\":{}}", UpdateRequest.getDefaultInstance());
        assertThat(update.hasMetadata()).isTrue();
        assertThat(read("{\"metadata\":{\"a\":\"b\"}}", UpdateRequest.getDefaultInstance())
                        .getMetadata()
                        .getEntriesMap())
                .containsEntry("a", "b");
        assertThat(read(
                                "{\"changes\":[{\"deregister\":{\"service\":\"a\",\"id\":\"b\"}}]}",
                                BatchRequest.getDefaultInstance())
                        .getChanges(0)
                        .getDeregister()
                        .getKey()
                        .getId())
                .isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"changes\":[{\"update\":{\"weight\":\"1e9\"}}]} | changes[0].update.weight",
                "{\"changes\":[{\"update\":{\"weight\":99999999999}}]} | changes[0].update.weight",
                "{\"changes\":[{\"update\":{\"status\":\"gone\"}}]} | one of starting, up, draining, down",
                "{\"changes\":[{\"update\":{\"id\":7}}]} | a string",
                "{\"changes\":[{\"update\":{\"metadata\":{\"a\":{}}}}]} | metadata.a",
                "{\"changes\":[{\"update\":{\"metadata\":3}}]} | an object",
                "{\"changes\":[{\"updaet\":{}}]} | one of register, deregister, update",
                "{\"changes\":[3]} | changes[0]",
            })
    void errorsNameTheFieldAndWhatIsExpected(String json, String text) {
        assertThatThrownBy(() -> read(json, BatchRequest.getDefaultInstance()))
                .isInstanceOf(Rejection.class)
                .hasMessageContaining(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{} x", "[]", "{'a':1}", "{\"a\":1,}", "nul", "\"a\"", "{\"a\":NaN}"})
    void onlyAJsonObjectIsParsed(String text) {
        assertThatThrownBy(() -> MessageReader.parse(text)).isInstanceOf(Rejection.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01T00:00:00Z",
                "2026-01-01T00:00:00.000000+0000",
                "2026-01-01T01:00:00+01:00",
                "2026-01-01T01:00:00 01:00",
                "2025-12-31 19:00:00-05",
                "2026-01-01T00:00Z",
                "2026-01-01 01:00:00 +0100",
                "2026-01-01 01:00:00  0100",
                "2025-12-31 19:00:00 -0500",
                "2026-01-01T01:00:00,000000000+01:00",
            })
    void timesAreReadAsLibrariesWriteThem(String time) {
        assertThat(read("{\"at\":\"" + time + "\"}", LookupRequest.getDefaultInstance())
                        .getAt()
                        .getTimeMillis())
                .isEqualTo(1_767_225_600_000L);
    }

    @Test
    void aTimeNeedsAZone() {
        assertThatThrownBy(() -> read("{\"at\":\"2026-01-01T00:00:00\"}", LookupRequest.getDefaultInstance()))
                .hasMessageContaining("a time with its zone");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'a':1} | body: \"{'a':1}\" (expected: JSON; the error is at $., where $ is the body)",
                "{\"a\":[1,}]} | the error is at $.a[1]",
                "[1] | (expected: one JSON object)",
            })
    void errorsOfJsonNameThePlace(String text, String message) {
        assertThatThrownBy(() -> MessageReader.parse(text)).hasMessageContaining(message);
    }

    @Test
    void deepNestingIsAnError() {
        assertThatThrownBy(() -> MessageReader.parse("{\"a\":" + "[".repeat(100_000)))
                .isInstanceOf(Rejection.class);
    }

    @Test
    void countsAreCheckedWhileParsing() {
        String endpoints = "{\"changes\":[{\"register\":{\"endpoints\":[%s{}]}}]}";
        assertThat(MessageReader.parse(endpoints.formatted("{},".repeat(15))).size())
                .isOne();

        assertThatThrownBy(() -> MessageReader.parse(endpoints.formatted("{},".repeat(339_999))))
                .hasMessageEndingWith(" changes[0].register.endpoints: 340000 (expected: 1 to 16)");
        assertThatThrownBy(() -> MessageReader.parse("{\"changes\":[" + "{},".repeat(128) + "{}]}"))
                .hasMessageEndingWith(" changes: 129 (expected: 1 to 128)");
        assertThatThrownBy(() -> MessageReader.parse("{\"metadata\":" + pairs(65) + "}"))
                .hasMessageEndingWith(" metadata: \"65 pairs\" (expected: at most 64 pairs)");
        assertThatThrownBy(() -> MessageReader.parse("{\"other\":[" + "[{},{}],".repeat(20_000) + "1]}"))
                .hasMessageContaining("more than 40000 values");
        assertThatThrownBy(() ->
                        read("{\"leases\":\"" + "1,".repeat(10_000) + "1\"}", KeepAliveRequest.getDefaultInstance()))
                .hasMessageEndingWith(" leases: 10001 (expected: at most 10000 in one request; send several)");
    }

    @Test
    void batchWithAllCountsAtTheirLimitsIsParsed() {
        String endpoint = "{\"name\":\"a\",\"protocol\":\"a\",\"host\":\"a\",\"port\":1}";
        String change = "{\"register\":{\"endpoints\":" + Collections.nCopies(16, endpoint) + ",\"metadata\":"
                + pairs(64) + "}}";

        assertThat(read("{\"changes\":" + Collections.nCopies(128, change) + "}", BatchRequest.getDefaultInstance())
                        .getChangesCount())
                .isEqualTo(128);
    }

    private static String pairs(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "\"k" + i + "\":\"\"")
                .collect(Collectors.joining(",", "{", "}"));
    }

    // Justification: a builder builds the type that created it.
    @SuppressWarnings("unchecked")
    private static <M extends Message> M read(String json, M type) {
        Message.Builder message = type.newBuilderForType();
        MessageReader.read(MessageReader.parse(json), message);
        return (M) message.build();
    }
}
