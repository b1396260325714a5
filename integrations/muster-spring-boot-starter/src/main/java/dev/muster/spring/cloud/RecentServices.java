// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in the cache directory which services the processes of an application have used lately. Each service has an empty file
 * with the time of its last use, so overlapping processes need no lock. Disk errors are logged once. Thread-safe.
 */
final class RecentServices implements AutoCloseable {
    /** A service that was not used for this long is forgotten. */
    static final Duration MAX_AGE = Duration.ofDays(7);
    /** The time between two writes for one service. */
    static final Duration WRITE_INTERVAL = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(RecentServices.class);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

    private final @Nullable Path folder;
    private final InstantSource clock;
    private final Map<String, Long> writtenAtMillis = new ConcurrentHashMap<>();
    private final ExecutorService writer = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(ServiceLists.MAX_LISTS),
            task -> {
                Thread thread = new Thread(task, "muster-recent-services");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile boolean hasWarned;

    /** Creates a store in the cache directory, which several applications may share. Without a directory it remembers nothing. */
    RecentServices(Optional<Path> cache, String namespace, String application, InstantSource clock) {
        this.folder = cache.map(parent -> parent.resolve(encode(namespace) + "@" + encode(application) + ".used"))
                .orElse(null);
        this.clock = clock;
    }

    private static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /** Returns whether the application has a cache directory. */
    boolean isStored() {
        return folder != null;
    }

    /** Returns the services that earlier processes have used, and deletes the files of forgotten ones. */
    List<String> read() {
        List<String> services = new ArrayList<>();
        if (folder == null || !Files.isDirectory(folder)) {
            return services;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.limit(ServiceLists.MAX_LISTS).toList()) {
                String service = String.valueOf(file.getFileName());
                if (!isRecent(file)) {
                    Files.deleteIfExists(file);
                } else if (NAME.matcher(service).matches()) {
                    services.add(service);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            warn(e);
        }
        return services;
    }

    private boolean isRecent(Path file) throws IOException {
        try {
            return clock.millis() - Files.getLastModifiedTime(file).toMillis() < MAX_AGE.toMillis();
        } catch (NoSuchFileException deletedByAnotherProcess) {
            return false;
        }
    }

    /** Records that the application has used a service. Does not block. */
    void used(String service) {
        Path parent = folder;
        if (parent == null) {
            return;
        }
        long now = clock.millis();
        Long last = writtenAtMillis.get(service);
        boolean isDue = last == null
                ? writtenAtMillis.size() < ServiceLists.MAX_LISTS
                        && NAME.matcher(service).matches()
                : now - last >= WRITE_INTERVAL.toMillis();
        if (isDue) {
            writtenAtMillis.put(service, now);
            writer.execute(() -> write(parent, service, now));
        }
    }

    private void write(Path parent, String service, long millis) {
        try {
            Files.createDirectories(
                    parent, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.setLastModifiedTime(Files.write(parent.resolve(service), new byte[0]), FileTime.fromMillis(millis));
        } catch (IOException | UnsupportedOperationException e) {
            warn(e);
        }
    }

    private void warn(Exception problem) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("cannot remember the services of this application in {}: {}", folder, problem.toString());
        }
    }

    @Override
    public void close() {
        writer.shutdown();
        try {
            var unused = writer.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
