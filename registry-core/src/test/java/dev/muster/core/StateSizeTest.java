// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.core.snapshot.SnapshotSize;
import dev.muster.internal.v1.Command;
import dev.muster.reserved.AutomaticKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Fills one part of the state at a time, and compares the growth of the estimate with that of the real objects. */
final class StateSizeTest {
    private static final int COUNT = 300;
    private static final String LARGE = "x".repeat(4000);

    /** Without events, so that their estimate does not cover for that of another part. */
    private RegistryState state = Commands.cluster(
            Limits.defaultSettings().toBuilder().setMaxEvents(1).build());

    @Test
    void instancesOfManyServices() throws IOException {
        fill(i -> "register s" + i / 2 + "/i" + i + " meta.k=" + i);
    }

    @Test
    void instancesOfOneServiceWithALeaseEach() throws IOException {
        fill(i -> i % 2 == 0 ? "grant ttl=9000" : "register web/i" + i + " meta.k=" + i + " lease=" + state.revision());
    }

    @Test
    void namespacesWithAnInstanceEach() throws IOException {
        fill(i -> "register n" + i + "/web/a");
    }

    @Test
    void quotasOfNamespaces() throws IOException {
        fill(i -> "namespace-quota " + "n".repeat(100) + i + " 65536");
    }

    @Test
    void instancesThatWereLargeBefore() throws IOException {
        fill(i -> switch (i % 3) {
            case 0 -> "register s" + i / 3 + "/a meta.k=" + LARGE;
            case 1 -> "register s" + i / 3 + "/b";
            default -> "update s" + i / 3 + "/a meta.k=v";
        });
    }

    @Test
    void servicesWhoseLastInstanceWasLarge() throws IOException {
        fill(i -> switch (i % 3) {
            case 0 -> "register s" + i / 3 + "/a";
            case 1 -> "register s" + i / 3 + "/b meta.k=" + LARGE;
            default -> "deregister s" + i / 3 + "/b";
        });
    }

    @Test
    void serviceThatWasLargeBefore() throws IOException {
        RegistryState empty = state;
        repeat(i -> "register web/i" + i + " meta.k=" + i + LARGE);
        apply("register other/a");
        repeat(i -> "deregister web/i" + i);
        assertCovered(empty);
    }

    @Test
    void tombstonesWithAServiceEach() throws IOException {
        fill(i -> (i % 2 == 0 ? "register s" : "deregister s") + i / 2 + "/instance");
    }

    @Test
    void tombstonesWithOverrides() throws IOException {
        apply("grant ttl=9000");
        long lease = state.revision();
        fill(i -> switch (i % 3) {
            case 0 -> "register web/i" + i / 3 + " meta.k=" + i + LARGE + " lease=" + lease;
            case 1 -> "update web/i" + i / 3 + " meta.k=v";
            default -> "deregister web/i" + i / 3;
        });
    }

    @Test
    void outagesWithANamespaceEach() throws IOException {
        fill(i -> switch (i % 3) {
            case 0 -> "grant ttl=9000";
            case 1 -> "register n" + i + "/web/a lease=" + state.revision();
            default -> "expire " + (state.revision() - 1);
        });
    }

    @Test
    void timedMaintenance() throws IOException {
        fill(i -> "maintain service=team/s" + i + " id=i" + i + " for=1h reason=ř" + "x".repeat(250));
    }

    @Test
    void sessionsWithAResultEach() throws IOException {
        fill(i -> i % 2 == 0 ? "open c" + i + "ř" : "grant ttl=9000 seq=1 session=" + state.revision());
    }

    @Test
    void sessionsThatHaveAcknowledgedMostOfTheirResults() throws IOException {
        RegistryState empty = state;
        for (int session = 0; session < 10; session++) {
            apply("open client");
            long id = state.revision();
            for (int i = 1; i <= 200; i++) {
                String line = "deregister web/none session=" + id + " seq=" + i + (i == 200 ? " ack=199" : "");
                state = Registry.apply(state, TranscriptLanguage.parse(state, line))
                        .state();
            }
        }
        assertCovered(empty);
    }

    @Test
    void resultsOfRequestsWithAKey() throws IOException {
        apply("register web/a");
        RegistryState before = state;
        for (int i = 0; i < COUNT; i++) {
            Command update = TranscriptLanguage.parse(state, "update web/a weight=" + (i + 1));
            apply(update.toBuilder().setRequestKey("key-" + i).build());
        }
        assertCovered(before);
    }

    @Test
    void resultsOfAutomaticKeys() throws IOException {
        apply("register web/a");
        RegistryState before = state;
        for (int i = 0; i < COUNT; i++) {
            String key = new AutomaticKey(state.epochId(), state.revision(), Integer.toString(i)).text();
            Command rejected = TranscriptLanguage.parse(state, "deregister web/b");
            state = Registry.apply(
                            state, rejected.toBuilder().setRequestKey(key).build())
                    .state();
        }
        assertCovered(before);
    }

    @Test
    void locks() throws IOException {
        fill(i -> "acquire lock" + i + " owner" + i);
    }

    @Test
    void keyspacesWithHeldAndSettledRanges() throws IOException {
        fill(i -> switch (i % 4) {
            case 0 -> "keyspace k" + i / 4;
            case 1 -> "open client" + i;
            case 2 -> "next k" + i / 4 + " 5 seq=1 session=" + state.revision();
            default -> "next k" + i / 4 + " 5";
        });
    }

    @Test
    void openPairs() throws IOException {
        apply("open keeper");
        long session = state.revision();
        fill(i -> "append restart about=web/i" + i + " pair=keeper/p" + i + "/BEFORE session=" + session + " seq="
                + (i + 1) + " ack=" + (i + 1));
    }

    @Test
    void roles() throws IOException {
        String rules =
                IntStream.range(0, 8).mapToObj(i -> "read,register:n/s" + i).collect(Collectors.joining(" "));
        fill(i -> "role r" + i + " " + rules);
    }

    @Test
    void principals() throws IOException {
        fill(i -> i % 3 == 0 ? "principal p" + i / 3 + " reader" : "token p" + i / 3 + " t" + i);
    }

    @Test
    void events() throws IOException {
        state = Commands.cluster(
                Limits.defaultSettings().toBuilder().setMaxEvents(100).build());
        fill(i -> "report node-1 x" + "x".repeat(i));
    }

    private void fill(IntFunction<String> line) throws IOException {
        RegistryState before = state;
        repeat(line);
        assertCovered(before);
    }

    private void repeat(IntFunction<String> line) {
        IntStream.range(0, COUNT).forEach(i -> apply(line.apply(i)));
    }

    private void apply(String line) {
        apply(TranscriptLanguage.parse(state, line));
    }

    private void apply(Command command) {
        Outcome outcome = Registry.apply(state, command);
        assertThat(outcome.result().getError().getMessage()).isEmpty();
        state = outcome.state();
    }

    /** Also checks that a node that has read a snapshot has the same estimate, and that the estimate is of use. */
    private void assertCovered(RegistryState before) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("group", 1, 1), snapshot);
        RegistryState read = SnapshotCodec.read(new ByteArrayInputStream(snapshot.toByteArray()))
                .state();
        long estimated = state.estimatedBytes() - before.estimatedBytes();

        assertThat(read.estimatedBytes()).isEqualTo(state.estimatedBytes());
        assertThat(read.usedBytes()).isEqualTo(state.usedBytes());
        for (RegistryState each : List.of(state, read)) {
            // A reader leaves an ordered list in each larger service.
            each.catalog().services().forEach(ServiceEntry::instances);
            long real = ObjectSizes.of(each) - ObjectSizes.of(before);
            assertThat(estimated).as("the estimate for %d real bytes", real).isBetween(real, 3 * real);
        }
        assertThat(SnapshotSize.estimate(new ByteArrayInputStream(snapshot.toByteArray())))
                .as("the estimate from the headers of a snapshot")
                .isBetween(estimated / 10, estimated * 4);
    }
}
