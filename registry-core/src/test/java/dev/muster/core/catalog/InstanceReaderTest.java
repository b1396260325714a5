// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.Commands;
import dev.muster.core.hash.Fingerprint;
import dev.muster.support.Seeds;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class InstanceReaderTest {
    private static final Instance INSTANCE = Commands.instance("orders", "orders-1").toBuilder()
            .addEndpoints(Commands.instance("orders", "orders-1").getEndpoints(0).toBuilder()
                    .setName("http")
                    .setPort(80))
            .setZone("eu-1")
            .setWeight(100)
            .setVersion("caf\u00e9")
            .setStatus(Status.STATUS_UP)
            .putMetadata("team", "")
            .putMetadata("region", "\ud83d\ude00")
            .build();

    @Test
    void valuesAreThoseOfTheParsedInstance() {
        byte[] bytes = Fingerprint.encode(INSTANCE);

        assertThat(InstanceReader.read(bytes, 0, bytes.length))
                .usingRecursiveComparison()
                .isEqualTo(comparable(InstanceValues.of(INSTANCE)));
    }

    @Test
    void otherEncodingsHaveToBeParsed() {
        Instance reversed =
                Instance.newBuilder().putMetadata("b", "").putMetadata("a", "").build();
        byte[] unsorted = reversed.toByteArray();
        assertThat(unsorted).isNotEqualTo(Fingerprint.encode(reversed));
        assertThat(InstanceReader.read(unsorted, 0, unsorted.length)).isNull();

        byte[] registered = Fingerprint.encode(INSTANCE.toBuilder().setLease(1).build());
        assertThat(InstanceReader.read(registered, 0, registered.length)).isNull();
    }

    @Test
    void damagedInstancesAreReadCorrectlyOrNotAtAll() throws InvalidProtocolBufferException {
        Random random = new Random(Seeds.of("test.seed"));
        int read = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = Fingerprint.encode(INSTANCE);
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            InstanceValues values = InstanceReader.read(bytes, 0, bytes.length);
            if (values != null) {
                Instance parsed = Instance.parseFrom(bytes);
                assertThat(Fingerprint.encode(parsed)).isEqualTo(bytes);
                assertThat(values).isEqualTo(comparable(InstanceValues.of(parsed)));
                read++;
            }
        }
        assertThat(read).isGreaterThan(2_000);
    }

    /** The metadata of a parsed instance is a set, which never equals a list. */
    private static InstanceValues comparable(InstanceValues values) {
        return new InstanceValues(
                values.unknownField(),
                values.key(),
                values.endpoints(),
                values.zone(),
                values.weight(),
                values.version(),
                List.copyOf(values.metadata().stream()
                        .map(each -> Map.entry(each.getKey(), each.getValue()))
                        .sorted(Map.Entry.comparingByKey())
                        .toList()),
                values.status(),
                values.hasRegistryFields(),
                values.hasOverrides());
    }
}
