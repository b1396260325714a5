// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.ClientView;
import dev.muster.bridge.Renderer;
import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.memory.BoundedCache;
import dev.muster.response.Body;
import dev.muster.response.LazyTexts;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Lists all applications of a namespace. Every client asks for the same list every 30 seconds, so a compressed one is shared until
 * an instance changes, and for at least a second. A list that is too long for the cache is streamed to each client. Thread-safe.
 */
final class EurekaLists {
    private static final int PART_BYTES = 16 * 1024;

    private static final long MIN_REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Under constant change, a list is reused for this multiple of the time that its creation took. */
    private static final int REUSE_FACTOR = 10;

    private final Renderer renderer = new Renderer();
    private final LongSupplier nanos;
    private final BoundedCache cache;

    EurekaLists(LongSupplier nanos, BoundedCache cache) {
        this.nanos = nanos;
        this.cache = cache;
    }

    private record Key(String namespace, List<String> roles, EurekaFormat form) {}

    /**
     * A cached list. Holds no registry state, which would otherwise stay in memory after the last client has gone.
     *
     * @param compressed empty if the list is too long
     */
    private record Cached(long catalog, long access, long reusableUntil, Optional<ByteString> compressed) {
        boolean isFor(ClientView view, long now) {
            return access == view.state().access().fingerprint()
                    && (catalog == view.state().catalog().fingerprint() || now - reusableUntil < 0);
        }
    }

    /** Returns the list. It is compressed with gzip only if the client accepts that. */
    CompletableFuture<BridgeResponse> get(ClientView view, String namespace, EurekaFormat form, boolean acceptsGzip) {
        Key key = new Key(namespace, view.roles(), form);
        Cached known = cache.get(key, Cached.class);
        return known != null && known.compressed().isPresent() && known.isFor(view, nanos.getAsLong())
                ? CompletableFuture.completedFuture(response(known.compressed().get(), form, acceptsGzip))
                : renderer.render(() -> get(key, view)
                        .map(compressed -> response(compressed, form, acceptsGzip))
                        .orElseGet(() -> BridgeResponse.of(form.contentType(), text(key, view))));
    }

    private static BridgeResponse response(ByteString compressed, EurekaFormat form, boolean acceptsGzip) {
        return acceptsGzip
                ? new BridgeResponse(200, form.contentType(), compressed, Map.of("content-encoding", "gzip"))
                : BridgeResponse.of(
                        form.contentType(), new Body.Streamed(() -> decompress(compressed), compressed.size()));
    }

    private Optional<ByteString> get(Key key, ClientView view) {
        long started = nanos.getAsLong();
        Cached known = cache.get(key, Cached.class);
        if (known != null && known.isFor(view, started)) {
            return known.compressed();
        }
        Optional<ByteString> created = compress(text(key, view));
        long ended = nanos.getAsLong();
        cache.put(
                key,
                new Cached(
                        view.state().catalog().fingerprint(),
                        view.state().access().fingerprint(),
                        ended + Math.max(MIN_REUSE_NANOS, REUSE_FACTOR * (ended - started)),
                        created),
                BoundedCache.bytesOf(List.of(key.namespace()))
                        + BoundedCache.bytesOf(key.roles())
                        + created.map(ByteString::size).orElse(0));
        return created;
    }

    private static Body text(Key key, ClientView view) {
        List<ServiceEntry> services = view.services(key.namespace());
        AccessControl access = view.state().access();
        EurekaFormat form = key.form();
        Iterable<String> applications = LazyTexts.each(
                services,
                service -> LazyTexts.enclosed(
                        service.name().equals(services.get(0).name()) ? "" : form.separator(),
                        form.listEntry(service, access),
                        ""));
        return Body.streamed(
                LazyTexts.enclosed(
                        form.listStart(version(services, view), hashCode(services)), applications, form.listEnd()),
                (long) Body.REFERENCE_BYTES * services.size());
    }

    /** Compresses the list with gzip. Returns nothing if the result is too large for the cache. */
    private Optional<ByteString> compress(Body text) {
        long maxBytes = cache.maxValueBytes();
        ByteString.Output compressed = ByteString.newOutput();
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(compressed), PART_BYTES)) {
            for (ByteString part : text.parts()) {
                if (compressed.size() > maxBytes) {
                    return Optional.empty();
                }
                part.writeTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.of(compressed.toByteString());
    }

    /**
     * Returns the version of the list, which is a hash of its content. Some clients skip a list of changes if its version and its hash
     * code equal those of the previous one. The revision is not used as the version, because it would miss changes of the access rules,
     * and can repeat after a restore.
     */
    private static int version(List<ServiceEntry> services, ClientView view) {
        long sum = view.state().access().isOpen() ? 0 : 1;
        for (ServiceEntry service : services) {
            for (InstanceRecord instance : service.unordered()) {
                sum += instance.fingerprint();
            }
        }
        return Long.hashCode(sum) & Integer.MAX_VALUE;
    }

    /** Returns the number of instances for each status, as {@code DOWN_1_UP_2_}. */
    private static String hashCode(List<ServiceEntry> services) {
        Map<EurekaStatus, Integer> counts = new EnumMap<>(EurekaStatus.class);
        for (ServiceEntry service : services) {
            for (InstanceRecord instance : service.unordered()) {
                counts.merge(EurekaStatus.of(instance.toInstance()), 1, Integer::sum);
            }
        }
        StringBuilder hashCode = new StringBuilder();
        counts.forEach((status, count) ->
                hashCode.append(status).append('_').append(count).append('_'));
        return hashCode.toString();
    }

    /** Decompresses the list lazily, in parts. If the client leaves before the end, the garbage collector frees the decoder. */
    private static Iterator<ByteString> decompress(ByteString compressed) {
        try {
            InputStream in = new GZIPInputStream(compressed.newInput());
            return Stream.generate(() -> nextPart(in))
                    .takeWhile(part -> !part.isEmpty())
                    .iterator();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteString nextPart(InputStream in) {
        try {
            byte[] part = in.readNBytes(PART_BYTES);
            if (part.length == 0) {
                in.close();
            }
            return UnsafeByteOperations.unsafeWrap(part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
