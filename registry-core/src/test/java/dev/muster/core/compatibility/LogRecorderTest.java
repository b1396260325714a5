// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.muster.core.Limits;
import dev.muster.core.compatibility.RecordedLog.Entry;
import dev.muster.core.compatibility.RecordedLog.Step;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Command.OpCase;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Records the logs that {@link RecordedLogTest} replays, once for each release and with the code of that release:
 *
 * <pre>
 *   ./mvnw -pl registry-core -am test -Dtest=LogRecorderTest -Dsurefire.failIfNoSpecifiedTests=false \
 *       -Dmuster.compatibility.record=FOLDER
 * </pre>
 *
 * <p>FOLDER is {@code src/test/resources/compatibility/RELEASE}, relative to the folder of this module, or an absolute
 * path. It gets one folder for each feature level. A level is frozen, so a log that a release has
 * recorded at that level is not recorded again. Without FOLDER the tests only check that the logs cover everything.
 */
@Tag("system")
final class LogRecorderTest {
    /** Reasons that only the server uses, and the one for a bug in the core. */
    private static final Set<Reason> OTHER_REASONS = EnumSet.of(
            Reason.REASON_UNSPECIFIED,
            Reason.REASON_WRONG_CLUSTER,
            Reason.REASON_NOT_LEADER,
            Reason.REASON_UNAVAILABLE,
            Reason.REASON_UNKNOWN_OUTCOME,
            Reason.REASON_TOO_OLD,
            Reason.REASON_INTERNAL,
            Reason.REASON_UNAUTHENTICATED,
            Reason.UNRECOGNIZED);

    /** Null if nothing is recorded. */
    private static final @Nullable String FOLDER = System.getProperty("muster.compatibility.record");

    private static final int RANDOM_LOGS_PER_LEVEL = 6;
    private static final int LAST_LEVEL_WITH_JAVA_CONSTANTS = 5;

    private final Set<OpCase> operations = EnumSet.noneOf(OpCase.class);
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    private final Set<EventType> events = EnumSet.noneOf(EventType.class);
    private final Set<EventType> typesWithJavaConstants = EnumSet.noneOf(EventType.class);

    @Test
    void logsContainEveryOperationReasonAndEventType() throws IOException, MalformedEntryException {
        for (int level = 1; level <= Limits.FEATURE_LEVEL; level++) {
            for (Map.Entry<String, FixtureLogs.Source> source :
                    FixtureLogs.all().entrySet()) {
                LogRecorder recorder = new LogRecorder(level);
                source.getValue().record(recorder);
                RecordedLog log = recorder.log();
                for (Entry entry : log.entries()) {
                    inspect(entry, level);
                }
                if (isToRecord(level, source.getKey() + RecordedLog.SUFFIX)) {
                    log.write(file(level, source.getKey() + RecordedLog.SUFFIX));
                }
            }
        }
        assertThat(operations).containsExactlyInAnyOrder(OpCase.values());
        assertThat(reasons).containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.copyOf(OTHER_REASONS)));
        assertThat(events)
                .containsExactlyInAnyOrderElementsOf(
                        EnumSet.complementOf(EnumSet.of(EventType.EVENT_TYPE_UNSPECIFIED, EventType.UNRECOGNIZED)));
    }

    @Test
    void randomCommandsAreRecordedAtEachFeatureLevel() throws IOException {
        for (int level = 1; level <= Limits.FEATURE_LEVEL; level++) {
            for (int seed = 0; seed < (FOLDER == null ? 1 : RANDOM_LOGS_PER_LEVEL); seed++) {
                RecordedOutcomes outcomes = RandomOutcomes.record(level, seed);
                assertThat(Set.copyOf(outcomes.checksums())).hasSizeGreaterThan(1_000);
                if (isToRecord(level, "random-" + seed + RecordedOutcomes.SUFFIX)) {
                    outcomes.write(file(level, "random-" + seed + RecordedOutcomes.SUFFIX));
                }
            }
        }
    }

    private static boolean isToRecord(int featureLevel, String name) throws IOException {
        if (FOLDER == null) {
            return false;
        }
        try (Stream<Path> releases = Files.list(RecordedLogTest.RELEASES)) {
            return releases.noneMatch(release -> Files.exists(release.resolve(Path.of("level-" + featureLevel, name))));
        }
    }

    private static Path file(int featureLevel, String name) throws IOException {
        return Files.createDirectories(Path.of(String.valueOf(FOLDER), "level-" + featureLevel))
                .resolve(name);
    }

    private void inspect(Entry entry, int featureLevel) throws IOException, MalformedEntryException {
        for (Command command : EntryCodec.decode(
                RecordedLog.CLUSTER_ID, RecordedLog.GROUP_ID, entry.encoded().asReadOnlyByteBuffer())) {
            operations.add(command.getOpCase());
        }
        for (Step step : entry.steps()) {
            Result result = Result.parseFrom(step.result());
            if (result.hasError()) {
                reasons.add(result.getError().getReason());
            }
            for (ByteString encoded : step.events()) {
                Event event = Event.parseFrom(encoded);
                events.add(event.getType());
                if (featureLevel <= LAST_LEVEL_WITH_JAVA_CONSTANTS) {
                    typesWithJavaConstants.add(event.getType());
                } else if (!typesWithJavaConstants.contains(event.getType())) {
                    assertThat("EVENT_TYPE_" + event.getKind())
                            .as("clients read the name of a new type from the kind")
                            .isEqualTo(event.getType().name());
                }
            }
        }
    }
}
