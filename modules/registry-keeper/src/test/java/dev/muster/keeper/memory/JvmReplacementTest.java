// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.keeper.diagnostics.DiagnosedProcess;
import dev.muster.keeper.diagnostics.Diagnostics;
import dev.muster.keeper.diagnostics.Part;
import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.ArchivedIncident;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.memory.Replacement.Action;
import dev.muster.keeper.memory.Replacement.Event;
import dev.muster.keeper.memory.Replacement.EventType;
import dev.muster.keeper.memory.Replacement.Step;
import dev.muster.keeper.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Replaces a real JVM with a memory error by one with more memory, with all components except the keeper itself. */
@Tag("long")
final class JvmReplacementTest {
    private static final long PLENTY = 1L << 40;

    @TempDir
    Path folder;

    private final BlockingQueue<MemoryError> errors = new LinkedBlockingQueue<>();
    private final Deque<Event> events = new ArrayDeque<>();
    private final List<Action> actions = new ArrayList<>();
    private final List<String> statuses = new ArrayList<>();
    private final Deque<ChildJvm> children = new ArrayDeque<>();

    static Stream<Arguments> errors() {
        return ChildJvm.jdks().stream()
                .flatMap(jdk -> Stream.of(
                        Arguments.of(jdk, "/oom?caught=true", MemoryOption.HEAP, "MaxHeapSize=" + (56L << 20)),
                        Arguments.of(jdk, "/soe", MemoryOption.STACK, "ThreadStackSize=1180")));
    }

    @AfterEach
    void endAll() {
        children.forEach(ChildJvm::close);
    }

    @ParameterizedTest
    @MethodSource("errors")
    void instanceThatRanOutOfMemoryIsReplacedByALargerOneWhichServesBeforeItIsDestroyed(
            Path jdk, String request, MemoryOption option, String flag) throws Exception {
        IncidentArchive archive =
                IncidentArchive.open(folder.resolve("archive"), ArchiveBounds.DEFAULT, InstantSource.system());
        LaunchCommand launch = ChildJvm.launch(jdk, ChildJvm.WATCHED);
        ChildJvm old = start(launch);
        try (MemoryWatch watch = MemoryWatch.start(
                new Processes(),
                old.process(),
                Optional.of(old.log()),
                ErrorCounts.NONE,
                errors::add,
                InstantSource.system())) {
            var unused = old.get(request);
            MemoryError error = errors.poll(20, TimeUnit.SECONDS);
            assertThat(error).isNotNull();
            String flags = new AttachedJvm(new Processes(), old.process()).run("VM.flags -all", Duration.ofSeconds(20));
            MemoryGrowth growth = new MemorySizing(new MemoryPolicy(15, Map.of(), 4, MemoryPolicy.RESERVE_BYTES))
                    .next(error.kind(), launch, MemorySizing.parseFlags(flags), 0, PLENTY);
            assertThat(((Grown) growth).option()).isEqualTo(option);
            events.add(Event.errorSeen(growth));
            Replacement state = Replacement.NONE;
            while (!events.isEmpty()) {
                Step step = state.handle(events.remove(), ReplacementTimes.DEFAULT);
                state = step.next();
                for (Action action : step.actions()) {
                    act(action, state, error, archive);
                }
            }
            await().atMost(Duration.ofSeconds(20)).until(() -> watch.state() == MemoryWatch.State.GONE);
        }
        assertThat(actions)
                .containsExactly(
                        Action.JOURNAL_BEFORE,
                        Action.START_NEW,
                        Action.SWAP,
                        Action.REMEMBER_SIZE,
                        Action.DRAIN_OLD,
                        Action.DIAGNOSE_OLD,
                        Action.DESTROY_OLD,
                        Action.JOURNAL_AFTER_DONE);
        assertThat(old.isAlive()).isFalse();
        assertThat(new AttachedJvm(new Processes(), children.getLast().process())
                        .run("VM.flags", Duration.ofSeconds(20)))
                .contains(flag);
        assertThat(statuses).as("answers while the old one was destroyed").containsExactly("200", "200");
        ArchivedIncident incident = archive.open("4711").orElseThrow();
        assertThat(Files.readString(incident.folder().resolve("new-instance.log")))
                .startsWith("ready ");
        assertThat(incident.folder().resolve("heap.hprof.gz")).isNotEmptyFile();
    }

    private void act(Action action, Replacement state, MemoryError error, IncidentArchive archive) throws IOException {
        actions.add(action);
        switch (action) {
            case JOURNAL_BEFORE, REMEMBER_SIZE, JOURNAL_AFTER_DONE -> {}
            case START_NEW -> {
                start(state.growth().orElseThrow().launch());
                events.add(Event.of(EventType.NEW_READY, state.starts()));
            }
            case SWAP -> events.add(Event.of(EventType.REGISTRY_UPDATED));
            case DRAIN_OLD -> events.add(Event.of(EventType.DRAINED));
            case DIAGNOSE_OLD -> {
                diagnose(error, archive);
                events.add(Event.of(EventType.BUNDLE_DONE));
            }
            case DESTROY_OLD -> {
                statuses.add(ping());
                children.getFirst().close();
                statuses.add(ping());
                events.add(Event.of(EventType.OLD_EXITED));
            }
            case DESTROY_NEW,
                    RESTORE_OLD,
                    JOURNAL_AFTER_FAILED,
                    JOURNAL_INTERRUPTED,
                    JOURNAL_WITHOUT_RESTART,
                    EVALUATE_AGAIN,
                    RESTART_UNIT -> throw new AssertionError(action);
        }
    }

    private void diagnose(MemoryError error, IncidentArchive archive) {
        ChildJvm old = children.getFirst();
        AttachedJvm jvm = new AttachedJvm(new Processes(), old.process());
        IncidentArchive.Draft draft = archive.create("double", "4711");
        DiagnosedProcess target = new DiagnosedProcess(
                old.process().pid(),
                jvm::run,
                true,
                Optional.of(old.log()),
                Optional.of(children.getLast().log()),
                Optional.empty(),
                Map.of("kind", error.kind().toString()));
        assertThat(new Diagnostics(InstantSource.system(), System::nanoTime)
                        .collect(draft.folder(), target, archive::refusal))
                .extracting(Part::outcome)
                .containsOnly(Part.Outcome.KEPT);
        draft.complete();
    }

    private String ping() {
        return Integer.toString(children.getLast().get("/ping").join().statusCode());
    }

    private ChildJvm start(LaunchCommand launch) {
        ChildJvm child = ChildJvm.start(launch, folder);
        children.add(child);
        await().atMost(Duration.ofSeconds(20)).until(child::isAlive);
        return child;
    }
}
