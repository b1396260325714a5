// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.jvm.JvmFiles;
import dev.muster.keeper.process.ProcessId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The output of a unit's process: its log, and the file to which a start script has redirected the JVM. Passes the
 * errors in both to the ledger. Never waits for the JVM. Thread-safe.
 */
final class UnitOutput implements Closeable {
    private static final Pattern REFUSED_SIZES = Pattern.compile(
            "^(?:Initial heap size set to a larger value|Incompatible \\w+ and \\w+ heap sizes|Too small \\w+ heap"
                    + "|Could not (?:reserve enough space|allocate compressed class space)"
                    + "|Invalid (?:\\w+ heap|thread stack|maximum direct memory) size"
                    + "|The (?:Java thread )?stack size specified is too small"
                    + "|Improperly specified VM option '\\w+Size="
                    + "|.{0,80}Failed to reserve enough address space for Java heap)",
            Pattern.MULTILINE);

    private static final int REFUSAL_BYTES = 2 << 10;
    private static final int TAIL_BYTES = 256 << 10;

    private final Path path;
    private final LogFollower log;
    private final ErrorLedger ledger;
    private Optional<LogFollower> redirected = Optional.empty();
    private String redirectedTail = "";
    private boolean backlog = true;

    UnitOutput(Path path, LogPosition from, ErrorLedger ledger) {
        this.path = path;
        this.log = new LogFollower(path, from);
        this.ledger = ledger;
    }

    /** Also reads the standard output of this JVM from now on, if that is another file. */
    synchronized void follow(ProcessId jvm) throws IOException {
        if (redirected.isPresent()) {
            redirected.get().close();
        }
        redirected = JvmFiles.redirectedOutput(jvm, path)
                .flatMap(file -> LogFollower.ofDescriptor(jvm, file, LogPosition.END));
        redirectedTail = "";
    }

    /**
     * Reads the new output, and passes its errors to the ledger. The heap's performance counters are sampled after the
     * output, so that they include the collections that preceded each error.
     */
    synchronized void read(Optional<JvmHeap> heap, boolean patient) {
        List<ErrorTrace> traces = new ArrayList<>(log.read(patient && !backlog));
        if (backlog) {
            // On the first read, keep only errors near the end of the log, because the age of that output is unknown.
            // Also keep all direct buffer errors of a running JVM: its error counters reveal all other kinds, but not
            // this one.
            traces.removeIf(trace -> !trace.isNearEnd() && (trace.kind() != MemoryErrorKind.DIRECT || heap.isEmpty()));
            backlog = false;
        }
        redirected.ifPresent(file -> traces.addAll(file.read(patient)));
        heap.ifPresent(JvmHeap::sample);
        OptionalLong collections = traces.isEmpty() || heap.isEmpty()
                ? OptionalLong.empty()
                : heap.get().recentFullCollections();
        ledger.logged(traces, collections, log.position());
    }

    /** Whether the output ends with the message of a JVM that does not accept its sizes. */
    synchronized boolean endsWithRefusedSizes() {
        return Stream.concat(Stream.of(log), redirected.stream())
                .anyMatch(
                        file -> REFUSED_SIZES.matcher(file.tail(REFUSAL_BYTES)).find());
    }

    /** The files for a bundle by their names, also after {@link #close}. */
    synchronized Map<String, String> files() {
        keepTail();
        return redirectedTail.isEmpty() ? Map.of() : Map.of("jvm-output.txt", redirectedTail);
    }

    @Override
    public synchronized void close() throws IOException {
        keepTail();
        log.close();
        if (redirected.isPresent()) {
            redirected.get().close();
            redirected = Optional.empty();
        }
    }

    private void keepTail() {
        redirected.ifPresent(file -> redirectedTail = file.tail(TAIL_BYTES));
    }
}
