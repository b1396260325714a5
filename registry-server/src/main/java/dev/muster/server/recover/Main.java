// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.recover;

import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.files.AtomicOutput;
import dev.muster.files.DurableFile;
import dev.muster.server.Logging;
import dev.muster.server.config.ExitCode;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.state.OfflineStateReader;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The program {@code muster recover}: writes the data of a stopped node to a backup file. Does not change the data
 * folder and does not contact other nodes.
 *
 * <p>The backup has all whole log entries, committed or not. Of several disks, the one with the highest term and then
 * the highest index is the best, by Raft's own rule.
 */
public final class Main {
    private static final int BUFFER_BYTES = 1 << 16;

    private static final String HELP = """
            Usage: muster recover FILE --data DIRECTORY [--up-to-damage]
            Writes the data of a stopped node to a backup file, for 'muster backup restore'.
            Use it only after the loss of a majority of the disks. Otherwise use 'muster backup save'.

                  FILE             The backup file to write. Must not exist. Can be a pipe, or - for standard output.
                  --data DIRECTORY The data directory of the node. It is not changed.
                  --up-to-damage   If the log is damaged, write the entries before the damage. Without this option,
                                   nothing is written then.

            The backup contains all entries of the log, also those that the node does not know to be committed, because
            they may have been acknowledged. If several disks are left, run this command for each of them. Use the
            backup whose log ends with the highest term, and among those with the highest index. Acknowledged writes
            that only lost disks had are lost.""";

    private Main() {}

    /** Runs the program and ends the process with an {@link ExitCode}. */
    public static void main(String[] arguments) {
        Logging.install();
        Runtime.getRuntime()
                .halt(run(List.of(arguments), System.out, System.err).code());
    }

    static ExitCode run(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.contains("--help")) {
            out.println(HELP);
            return ExitCode.OK;
        }
        RecoverArguments parsed = RecoverArguments.parse(arguments);
        if (parsed == null) {
            err.println("muster: recover: " + String.join(" ", arguments)
                    + " (expected: FILE --data DIRECTORY [--up-to-damage]; see 'muster recover --help')");
            return ExitCode.INVALID;
        }
        try {
            if (AtomicOutput.exists(parsed.file())) {
                err.println("muster: recover: " + parsed.file() + " exists already (expected: a new name)");
                return ExitCode.INVALID;
            }
            recover(parsed, AtomicOutput.isStandardOutput(parsed.file()) ? err : out, err);
            return ExitCode.OK;
        } catch (StorageException e) {
            err.println("muster: " + e.getMessage());
            return ExitCode.of(e.kind());
        } catch (IOException e) {
            err.println("muster: " + parsed.file() + " cannot be written: " + e);
            return ExitCode.ERROR;
        } catch (OutOfMemoryError e) {
            err.println(
                    "muster: out of memory with a heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB; the backup is not complete: repeat the command with the MUSTER_HEAP and MUSTER_JAVA_OPTS of the node");
            return ExitCode.ERROR;
        }
    }

    private static void recover(RecoverArguments arguments, PrintStream out, PrintStream err) throws IOException {
        Path file = arguments.file();
        try (DataFolder folder = DataFolder.openReadOnly(arguments.data())) {
            OfflineStateReader.RecoveredState recovered = OfflineStateReader.read(folder);
            recovered.damage().forEach(damage -> err.println("muster: damaged: " + damage));
            if (recovered.isIncomplete() && !arguments.upToDamage()) {
                throw new StorageException(
                        StorageException.Kind.UNUSABLE,
                        "the log is readable only up to index " + recovered.index() + ", and contained entries up to "
                                + recovered.highestIndex()
                                + " or more; nothing was written (--up-to-damage saves the readable part)");
            }
            try (AtomicOutput draft = AtomicOutput.create(file, DurableFile.OWNER_AND_GROUP)) {
                write(recovered, draft);
            }
            Identity identity = folder.identity();
            out.println("recovered " + file + ": revision " + recovered.state().revision() + " of cluster "
                    + identity.clusterId() + ", " + recovered.state().catalog().instanceCount() + " instances");
            out.println("the log of " + identity.node() + " ends at term " + recovered.term() + ", index "
                    + recovered.index() + "; entries up to index " + recovered.committedIndex()
                    + " are known to be committed");
            err.println("next: run this for each other remaining disk; then 'muster backup restore' on each node of"
                    + " the new cluster, with the file of the highest term and, among those, the highest index");
        }
    }

    private static void write(OfflineStateReader.RecoveredState recovered, AtomicOutput draft) throws IOException {
        SnapshotCodec.write(
                recovered.state(),
                new SnapshotCodec.Position(RaftGroupConfig.GROUP, recovered.term(), recovered.index()),
                draft.out());
        try (InputStream in = new BufferedInputStream(draft.written(), BUFFER_BYTES)) {
            SnapshotCodec.verify(recovered.state(), SnapshotCodec.read(in).state());
        }
        draft.commit();
    }
}
