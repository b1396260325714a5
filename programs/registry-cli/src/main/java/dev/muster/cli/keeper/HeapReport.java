// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import com.google.gson.JsonObject;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Bytes;
import dev.muster.cli.output.Columns;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.TerminalText;
import dev.muster.config.FileProblem;
import dev.muster.heap.DumpException;
import dev.muster.heap.Holder;
import dev.muster.heap.HolderSearch;
import dev.muster.heap.LeakPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Prints what holds the memory in a heap dump. Stateless.
 *
 * <p>The analysis needs a heap of about 100 bytes for each object of the dump. If the heap is too small, the command
 * names the {@code MUSTER_JAVA_OPTS} to use.
 */
final class HeapReport {
    /** What to do if the keeper has saved no dump. */
    static final String OTHER_DUMPS = "this command also reads the file of 'jcmd PID GC.heap_dump /tmp/leak.hprof',"
            + " and that of a JVM with -XX:+HeapDumpOnOutOfMemoryError";

    /** Why a recent memory error has no bundle. */
    static final String WHEN = "the keeper writes the bundle of a memory error only when the JVM gets no more calls,"
            + " and shows it when it is complete, so after a recent error, try again in a minute";

    private static final String DUMP = "heap.hprof.gz";
    private static final int MIN_PERCENT = 3;

    private static final Columns<Holder> VALUES = Columns.<Holder>none()
            .number("DEPTH", holder -> Integer.toString(holder.depth()))
            .number("BYTES", holder -> Long.toString(holder.bytes()))
            .number("OBJECTS", holder -> Long.toString(holder.objects()))
            .text("REFERENCE", Holder::reference)
            .text("CLASS", Holder::className);

    private HeapReport() {}

    static boolean hasDump(String bundle) {
        return !bundle.isEmpty() && Files.exists(Path.of(bundle, DUMP));
    }

    /** Returns the hint that names the command for analysing the heap dump of an incident. */
    static String hint(String incident) {
        return TerminalText.line("to see what holds the memory: muster keeper heap " + incident);
    }

    /**
     * Returns the hint for a memory error that has no diagnostics bundle yet. It does not point to an older dump, which may show
     * another leak.
     */
    static String pending(String incident) {
        return TerminalText.line(incident + " has no heap dump now; " + WHEN);
    }

    /** Returns the hint for an incident whose diagnostics bundle contains no heap dump. */
    static String missing(String incident, String bundle) {
        return TerminalText.line(incident + " has no heap dump; " + bundle + "/bundle.json says why; "
                + JvmHeapDumpHint.advice(Path.of(bundle))
                        .orElse("if the JVM has written its own, use 'muster keeper heap FILE'"));
    }

    /** Analyses a dump, or that in the folder of a bundle. */
    static void print(Path path, Output output) {
        if (Files.isDirectory(path) && Files.notExists(path.resolve(DUMP))) {
            throw new CliException(
                    ExitCode.REFUSED,
                    path + " has no heap dump (expected: " + DUMP + "); in a bundle, bundle.json says why; "
                            + JvmHeapDumpHint.advice(path)
                                    .map(TerminalText::line)
                                    .orElse(OTHER_DUMPS));
        }
        Path dump = Files.isDirectory(path) ? path.resolve(DUMP) : path;
        Holder heap = analyse(dump);
        Instant written = Instant.ofEpochMilli(dump.toFile().lastModified()).truncatedTo(ChronoUnit.SECONDS);
        List<Holder> holders = heap.descendants(heap.bytes() * MIN_PERCENT / 100);
        output.list(
                output.isTable() ? tree(heap.bytes()) : VALUES,
                holders,
                () -> new JsonFields()
                        .number("bytes", heap.bytes())
                        .array("holders", holders.stream().map(HeapReport::json).toList())
                        .toObject());
        output.printMessage("the heap has about " + Bytes.human(heap.bytes())
                + "; each line holds the indented ones below it; holders of less than " + MIN_PERCENT
                + "% are left out; the file is from " + written);
        LeakPath.of(heap)
                .ifPresent(leak ->
                        output.printMessage(TerminalText.line("if this heap leaks, look first at " + leak.field())));
    }

    private static Holder analyse(Path dump) {
        try {
            if (!Files.readAttributes(dump, BasicFileAttributes.class).isRegularFile()) {
                throw CliException.invalid(dump.toString(), "a regular file, because it is read several times");
            }
            return HolderSearch.analyse(
                    () -> Files.newInputStream(dump), Runtime.getRuntime().maxMemory());
        } catch (DumpException e) {
            throw new CliException(ExitCode.ERROR, dump + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CliException(
                    e instanceof NoSuchFileException ? ExitCode.REFUSED : ExitCode.ERROR,
                    dump + ": " + FileProblem.reason(e),
                    e);
        }
    }

    private static Columns<Holder> tree(long heapBytes) {
        return Columns.<Holder>none()
                .number("SHARE", holder -> Math.round(100.0 * holder.bytes() / heapBytes) + "%")
                .number("SIZE", holder -> Bytes.human(holder.bytes()))
                .number("OBJECTS", holder -> Long.toString(holder.objects()))
                .text(
                        "HOLDER",
                        holder -> " ".repeat(holder.depth() - 1)
                                + holder.reference()
                                + (holder.reference().isEmpty()
                                                || holder.className().isEmpty()
                                        ? ""
                                        : ": ")
                                + holder.className());
    }

    private static JsonObject json(Holder holder) {
        return new JsonFields()
                .number("depth", holder.depth())
                .number("bytes", holder.bytes())
                .number("objects", holder.objects())
                .text("reference", holder.reference())
                .text("class", holder.className())
                .toObject();
    }
}
