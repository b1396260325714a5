// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.muster.config.FileProblem;
import dev.muster.host.DaemonThreads;
import dev.muster.host.control.Attribution;
import dev.muster.host.control.RefusalException;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.DamagedFileException;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link History} of each manifest in a file. All calls return at once, and take effect in their order on one thread, so
 * that a large release does not delay the supervision. A history that cannot be written stays in memory. Thread-safe.
 */
public final class ReleaseHistoryStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseHistoryStore.class);
    private static final Gson JSON = new Gson();
    private static final int CLOSE_SECONDS = 2;
    private static final int MAX_CAUSE_CHARS = 500;

    private final Path directory;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.named("muster-history"));
    private final Map<String, History> unsaved = new HashMap<>();

    /** The results of {@link #lastDeployer}, by the name of the manifest. */
    private final Map<String, String> deployers = new ConcurrentHashMap<>();

    /** Uses this directory, which is created when the first file is written. */
    public ReleaseHistoryStore(Path directory) {
        this.directory = directory;
    }

    /** Reads the history of a manifest. The future fails with a {@link RefusalException} if the file cannot be read. */
    public CompletableFuture<History> read(String name) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return load(name);
                    } catch (IOException e) {
                        throw new RefusalException(
                                "cannot read the history of " + name + ": " + FileProblem.text(e), e);
                    }
                },
                thread);
    }

    /**
     * Records that all copies are serving with this manifest.
     *
     * @param atLaunch the {@code ProgramFiles} stamps (real path, size, modification time) from the start of a copy;
     *     empty if they are unknown
     * @param isDeployed whether a deployment has just started the copies. Otherwise the files on disk may have changed
     *     since their start
     * @param by who has requested the deployment
     */
    public void served(
            Manifest manifest, Map<String, String> atLaunch, boolean isDeployed, Attribution by, Instant now) {
        change(
                manifest.name(),
                history -> !isDeployed && history.hasServedLast(manifest)
                        ? history
                        : history.served(
                                release(history, manifest, atLaunch, now).by(by)));
    }

    /**
     * Returns who deployed the release that served last. Empty if that is unknown, or if the history file has not been
     * read yet.
     */
    public String lastDeployer(String name) {
        if (deployers.putIfAbsent(name, "") == null) {
            change(name, history -> history);
        }
        return deployers.getOrDefault(name, "");
    }

    public void failed(Manifest manifest, String reason, Attribution by, Instant now) {
        String cause = reason.substring(0, Math.min(reason.length(), MAX_CAUSE_CHARS));
        change(
                manifest.name(),
                history ->
                        history.failed(release(history, manifest, Map.of(), now).by(by), cause));
    }

    /** Records that a rollback to this release begins. */
    public void returningTo(String name, String id) {
        change(name, history -> history.returningTo(id));
    }

    /** Records that the first release of a manifest was rolled back, which removes its units. */
    public void removed(String name) {
        change(name, History::removed);
    }

    /**
     * Returns the release of a manifest, reusing the file list of a known release whose text and files are unchanged.
     * Otherwise a log file that the arguments name, and that appears after the first start, would make it a new
     * release.
     */
    private static Release release(History history, Manifest manifest, Map<String, String> atLaunch, Instant now) {
        return history.releases().stream()
                .filter(known -> known.text().equals(manifest.source().text())
                        && ReleaseFingerprints.change(known).isEmpty())
                .findFirst()
                .map(known -> Release.of(manifest, known.files(), now))
                .orElseGet(() -> Release.of(manifest, ReleaseFingerprints.of(manifest, atLaunch), now));
    }

    private void change(String name, UnaryOperator<History> change) {
        thread.execute(() -> {
            try {
                History before = load(name);
                History after = change.apply(before);
                deployers.put(name, after.lastDeployer());
                if (!after.equals(before) || unsaved.containsKey(name)) {
                    unsaved.put(name, after);
                    Files.createDirectories(directory);
                    ChecksummedFile.replace(file(name), JSON.toJson(after));
                    unsaved.remove(name);
                }
            } catch (IOException e) {
                LOG.warn(
                        "cannot save the history of {}, so the next keeper lacks its last change: {}",
                        name,
                        FileProblem.text(e));
            }
        });
    }

    private History load(String name) throws IOException {
        History inMemory = unsaved.get(name);
        if (inMemory != null) {
            return inMemory;
        }
        try {
            return ChecksummedFile.read(file(name))
                    .map(text -> JSON.fromJson(text, History.class))
                    .orElse(History.EMPTY);
        } catch (DamagedFileException | JsonParseException e) {
            LOG.warn("{} is damaged, so the history of {} begins anew", file(name), name);
            return History.EMPTY;
        }
    }

    private Path file(String name) {
        return directory.resolve(name + ".history");
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the last changes of the histories may be lost");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
