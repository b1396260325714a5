// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.files.DurableFile;
import dev.muster.v1.Header;
import dev.muster.v1.WatchSnapshot;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last known instance list of each service in a file.
 *
 * <p>A file contains a magic number, the CRC-32C of the rest, the time at which the list was last confirmed, and the
 * list in the format in which a node sends it. Files are replaced atomically. A damaged file, or one of another
 * service, counts as missing. Disk access runs on the given executor, and errors are logged, never thrown to a caller.
 * Thread-safe.
 */
public final class DiskCache {
    private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);
    private static final long MAGIC = 0x4d5354_4c495354_01L;
    private static final String SUFFIX = ".list";
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    /** The maximum length of a file name in common file systems. */
    private static final int MAX_FILE_NAME = 255;

    /** Stands for an unknown time of confirmation. */
    static final long UNKNOWN_TIME = 0;

    private static final FileAttribute<?> OWNERS_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path folder;
    private final Executor executor;
    /** The newest unwritten list for each file. Only the newest is kept, so that a slow disk causes no growing queue. */
    private final Map<Path, CachedList> unwritten = new ConcurrentHashMap<>();
    /** Whether the last write has failed. Only the first failure of a series is logged. */
    private volatile boolean isFailing;

    /**
     * A list, and when it was last known to equal the registry's list, in milliseconds since 1970 or
     * {@link #UNKNOWN_TIME}. Immutable.
     */
    record CachedList(ServiceSnapshot list, long confirmedAtMillis) {}

    /** Uses the given directory, which is created on the first write. {@code executor} runs the disk access. */
    public DiskCache(Path folder, Executor executor) {
        this.folder = folder;
        this.executor = executor;
    }

    /** Reads the list of a service; empty if there is no valid file. */
    CompletableFuture<Optional<CachedList>> read(String namespace, String service) {
        return CompletableFuture.supplyAsync(() -> readFile(namespace, service), executor);
    }

    /** Replaces the stored list of a service. */
    void write(CachedList cached) {
        Path file = path(cached.list.namespace(), cached.list.service());
        if (unwritten.put(file, cached) == null) {
            writeLater(file);
        }
    }

    /** Schedules all unwritten lists for writing again, because a restart of the client may have lost their write tasks. */
    public void resume() {
        unwritten.keySet().forEach(this::writeLater);
    }

    private void writeLater(Path file) {
        executor.execute(() -> {
            CachedList newest = unwritten.remove(file);
            if (newest != null) {
                writeFile(file, newest);
            }
        });
    }

    private Optional<CachedList> readFile(String namespace, String service) {
        Path path = path(namespace, service);
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try {
            CachedList cached = decode(namespace, service, ByteBuffer.wrap(Files.readAllBytes(path)));
            return Optional.of(cached);
        } catch (IOException e) {
            LOG.warn("the stored list of {} is ignored: {}: {}", service, path, e.getMessage());
            return Optional.empty();
        }
    }

    private void writeFile(Path file, CachedList cached) {
        try {
            Files.createDirectories(folder, OWNERS_FOLDER);
            DurableFile.replaceShared(file, encode(cached), DurableFile.OWNER_ONLY);
            isFailing = false;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            if (!isFailing) {
                LOG.warn("the list of {} could not be stored on disk: {}", cached.list.service(), e.toString());
            }
            isFailing = true;
        }
    }

    /** Returns a path inside the directory for any namespace and service. */
    private Path path(String namespace, String service) {
        // Service names are case-insensitive, as in the registry.
        String name = encodeFileName(namespace) + "@" + encodeFileName(service.toLowerCase(Locale.ROOT));
        boolean fits = name.length() + SUFFIX.length() <= MAX_FILE_NAME;
        return folder.resolve((fits ? name : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))) + SUFFIX);
    }

    /** Escapes characters that could lead out of the directory. */
    private static String encodeFileName(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    private static byte[] encode(CachedList cached) throws IOException {
        Position position = cached.list.position();
        WatchSnapshot.Builder snapshot = WatchSnapshot.newBuilder()
                .setHeader(Header.newBuilder()
                        .setEpochId(position.epochId())
                        .setEpochOrdinal(position.epochOrdinal())
                        .setRevision(position.revision()));
        cached.list.all().forEach(instance -> snapshot.addInstances(InstanceMapper.listedInstance(instance)));
        WatchSnapshot list = snapshot.build();
        // Encode into a single array without copies, because a list can take a large part of the heap.
        ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES + list.getSerializedSize());
        file.position(HEADER_BYTES).putLong(cached.confirmedAtMillis);
        list.writeTo(CodedOutputStream.newInstance(file.array(), file.position(), file.remaining()));
        int checksum = checksum(file.position(HEADER_BYTES));
        return file.rewind().putLong(MAGIC).putInt(checksum).array();
    }

    private static CachedList decode(String namespace, String service, ByteBuffer file) throws IOException {
        if (file.remaining() < HEADER_BYTES + Long.BYTES || file.getLong() != MAGIC) {
            throw new IOException("not a list of this version");
        }
        if (file.getInt() != checksum(file.duplicate())) {
            throw new IOException("damaged");
        }
        long confirmedAt = file.getLong();
        WatchSnapshot snapshot = parse(file);
        List<ServiceInstance> all = InstanceMapper.instances(snapshot.getInstancesList());
        boolean sameService = all.stream()
                .allMatch(each ->
                        each.namespace().equals(namespace) && each.service().equalsIgnoreCase(service));
        if (!sameService) {
            throw new IOException("the list of another service");
        }
        Position position = MessageMapper.position(snapshot.getHeader());
        return new CachedList(LiveView.snapshot(namespace, service, position, all), confirmedAt);
    }

    private static WatchSnapshot parse(ByteBuffer list) throws IOException {
        try {
            return WatchSnapshot.parseFrom(list);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("not a list", e);
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
