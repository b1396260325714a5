// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.catalog.InstanceValues.EndpointValues;
import dev.muster.core.catalog.InstanceValues.KeyValues;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.wire.WireReader;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of an encoded {@link Instance} in one pass, if the encoding is canonical.
 *
 * <p>An encoding is canonical if {@link Fingerprint#encode} would write the same bytes: the fields are in order, each occurs once,
 * default values are omitted, numbers have their shortest form, and metadata is sorted by key. Clients and nodes send canonical
 * encodings. The reader may reject a canonical encoding, for example if it contains fields that only the registry sets, but never
 * accepts a non-canonical one. It does not check whether the instance is valid. Not thread-safe.
 */
public final class InstanceReader {
    private static final int METADATA_KEY = 1;
    private static final int METADATA_VALUE = 2;
    /** The Unicode replacement character, which the decoder substitutes for invalid UTF-8. */
    private static final char REPLACEMENT = '\ufffd';

    private final WireReader in;
    private boolean canonical = true;

    private InstanceReader(WireReader in) {
        this.in = in;
    }

    /**
     * Reads the instance between the two offsets. Returns null if its encoding is not canonical. The caller then has to
     * parse the instance.
     */
    public static @Nullable InstanceValues read(byte[] bytes, int from, int to) {
        InstanceReader reader = new InstanceReader(new WireReader(bytes));
        InstanceValues values = reader.read(from, to);
        return reader.canonical ? values : null;
    }

    private InstanceValues read(int from, int to) {
        in.select(from, to);
        KeyValues key = in.readBytes(Instance.KEY_FIELD_NUMBER) ? key(to) : KeyValues.EMPTY;
        List<EndpointValues> endpoints = new ArrayList<>(1);
        while (in.readBytes(Instance.ENDPOINTS_FIELD_NUMBER)) {
            endpoints.add(endpoint(to));
        }
        String zone = text(Instance.ZONE_FIELD_NUMBER);
        int weight = number(Instance.WEIGHT_FIELD_NUMBER);
        String version = text(Instance.VERSION_FIELD_NUMBER);
        List<Map.Entry<String, String>> metadata = metadata(to);
        int status = number(Instance.STATUS_FIELD_NUMBER);
        canonical &= in.isAtEnd();
        return new InstanceValues(0, key, endpoints, zone, weight, version, metadata, status, false, false);
    }

    private KeyValues key(int to) {
        int next = enter();
        KeyValues key = new KeyValues(
                0,
                text(InstanceKey.NAMESPACE_FIELD_NUMBER),
                text(InstanceKey.SERVICE_FIELD_NUMBER),
                text(InstanceKey.ID_FIELD_NUMBER));
        leave(next, to);
        return key;
    }

    private EndpointValues endpoint(int to) {
        int next = enter();
        EndpointValues endpoint = new EndpointValues(
                0,
                text(Endpoint.NAME_FIELD_NUMBER),
                text(Endpoint.PROTOCOL_FIELD_NUMBER),
                text(Endpoint.HOST_FIELD_NUMBER),
                number(Endpoint.PORT_FIELD_NUMBER));
        leave(next, to);
        return endpoint;
    }

    private List<Map.Entry<String, String>> metadata(int to) {
        List<Map.Entry<String, String>> metadata = new ArrayList<>(1);
        String last = null;
        while (in.readBytes(Instance.METADATA_FIELD_NUMBER)) {
            int next = enter();
            String key = metadataText(METADATA_KEY);
            metadata.add(Map.entry(key, metadataText(METADATA_VALUE)));
            leave(next, to);
            canonical &= last == null || last.compareTo(key) < 0;
            last = key;
        }
        return metadata;
    }

    /** Continues inside the nested message that was read last. Returns its end. */
    private int enter() {
        int end = in.valueEnd();
        in.select(in.valueStart(), end);
        return end;
    }

    /** Continues after a nested message, which must have been read completely. */
    private void leave(int next, int to) {
        canonical &= in.isAtEnd();
        in.select(next, to);
    }

    /** Reads a string field. The canonical encoding omits it if it is empty. */
    private String text(int field) {
        if (!in.readBytes(field)) {
            return "";
        }
        canonical &= in.valueStart() < in.valueEnd();
        return text();
    }

    /** Reads the key or the value of a metadata entry, which is present even if it is empty. */
    private String metadataText(int field) {
        boolean present = in.readBytes(field);
        canonical &= present;
        return present ? text() : "";
    }

    private String text() {
        String text = new String(in.buffer(), in.valueStart(), in.valueEnd() - in.valueStart(), StandardCharsets.UTF_8);
        canonical &= text.indexOf(REPLACEMENT) < 0;
        return text;
    }

    /** Reads an optional number. Rejects numbers with more than 31 bits, which the parser may truncate. */
    private int number(int field) {
        int start = in.position();
        long value = in.readVarint(field);
        canonical &= in.position() == start || (value > 0 && value <= Integer.MAX_VALUE);
        return (int) value;
    }
}
