// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.wire.WireReader;
import dev.muster.core.wire.WireWriter;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Overrides;
import dev.muster.v1.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance in the catalog: the encoded {@link Instance} and the few fields that the registry itself reads.
 *
 * <p>The instance is encoded once, when it changes. Lookups, watches, snapshots and the state hash use these bytes. The
 * bytes of version and metadata are stored separately, because many instances of a service have the same ones and can
 * share one array: see {@link #shareWith}.
 *
 * <p>Rejected: one table of all metadata (it would need reference counts or garbage collection); compression (it saves less and slows
 * lookups down). While a service runs two versions, instances with equal bytes may not share them until a snapshot is next read.
 *
 * <p>Immutable from the time it is in the catalog, thus thread-safe.
 */
public final class InstanceRecord {
    /** The encoding without the common part, which is version and metadata. */
    private final byte[] own;
    /** The offset of the version and the metadata in the encoding. It is a 16-bit char, so that the object fits into 64 bytes. */
    private final char commonFrom;

    private byte[] common;
    private final InstanceName key;
    private final byte status;
    private final boolean inMaintenance;
    private final boolean overridden;
    private final boolean suspected;
    private final long lease;
    private final long incarnation;
    private final long modifyRevision;
    private final long fingerprint;

    /** Creates the record from the scanned fields. The array of the common part may be shared with other records. */
    InstanceRecord(InstanceName key, ScannedInstance fields, byte[] common) {
        this.key = key;
        this.status = (byte) fields.status();
        Overrides overrides = fields.overrides();
        this.inMaintenance = overrides.getMaintenance();
        this.overridden = overrides.hasDrainedBy() || overrides.hasOwnWeight() || overrides.getMetadataChanged();
        this.suspected = overrides.getSuspected();
        this.lease = fields.lease();
        this.incarnation = fields.incarnation();
        this.modifyRevision = fields.modifyRevision();
        this.fingerprint = fields.fingerprint();
        this.own = fields.own();
        this.commonFrom = (char) fields.commonFrom();
        this.common = common;
    }

    /** Encodes the instance. The key is that of the instance. */
    public static InstanceRecord of(InstanceName key, Instance instance) {
        return read(key, Fingerprint.encode(instance), 0, null);
    }

    /**
     * Creates the record of a registered instance. The given encoding ends with the status. This method appends the
     * fields that only the registry sets. The result is the same as from {@link #of} with the complete instance.
     *
     * @param revision the revision that registers the instance
     * @param similar an instance that may have the same version and metadata, to share their bytes
     * @param out used only during the call
     */
    public static InstanceRecord registered(
            InstanceName key,
            byte[] encoded,
            long lease,
            long incarnation,
            long revision,
            long clockMillis,
            @Nullable InstanceRecord similar,
            WireWriter out) {
        out.clear();
        out.number(Instance.REGISTERED_AT_MILLIS_FIELD_NUMBER, clockMillis);
        out.number(Instance.MODIFY_REVISION_FIELD_NUMBER, revision);
        out.number(Instance.CREATE_REVISION_FIELD_NUMBER, revision);
        out.number(Instance.INCARNATION_FIELD_NUMBER, incarnation);
        out.number(Instance.LEASE_FIELD_NUMBER, lease);
        out.bytes(encoded);
        return read(key, out.buffer(), out.buffer().length - out.size(), similar);
    }

    /** Reads the instance from the offset to the end of the array. */
    static InstanceRecord read(InstanceName key, byte[] bytes, int from, @Nullable InstanceRecord similar) {
        try {
            ScannedInstance fields = ScannedInstance.of(bytes, from, bytes.length);
            return similar != null && fields.hasCommon(similar.common)
                    ? new InstanceRecord(key, fields, similar.common)
                    : new InstanceRecord(key, fields, fields.common());
        } catch (IOException e) {
            throw new IllegalStateException("an instance is not readable", e);
        }
    }

    /**
     * Shares the array of version and metadata with the other record if both are equal, and returns whether they are.
     * Call it only before this record is in the catalog.
     */
    boolean shareWith(InstanceRecord other) {
        boolean equal = Arrays.equals(common, other.common);
        if (equal) {
            common = other.common;
        }
        return equal;
    }

    @SuppressWarnings("ReferenceEquality") // Justification: the question is whether the memory is shared.
    boolean sharesWith(InstanceRecord other) {
        return common == other.common;
    }

    /** Whether both are known to have the same metadata, because they share its bytes. If false, the metadata may still be equal. */
    public boolean sharesMetadataWith(InstanceRecord other) {
        return commonFrom != 0 && other.commonFrom != 0 && sharesWith(other);
    }

    /**
     * Whether the encoded version and metadata contain these bytes anywhere. This prefilter avoids parsing instances
     * that lack an entry.
     */
    public boolean mentions(byte[] text) {
        for (int from = 0; from + text.length <= common.length; from++) {
            if (common[from] == text[0] && Arrays.equals(common, from, from + text.length, text, 0, text.length)) {
                return true;
            }
        }
        return false;
    }

    /** Parses the instance. Every call creates a new object. */
    public Instance toInstance() {
        try {
            return Instance.parseFrom(encoded());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("instance " + key + " in the catalog is not readable", e);
        }
    }

    /**
     * Parses the instance as it would be without maintenance. Callers that modify an instance and write it back should start from this
     * result.
     */
    public Instance withoutMaintenance() {
        Instance instance = toInstance();
        Overrides overrides = instance.getOverrides();
        Status stored = inMaintenance && !overrides.hasDrainedBy() ? overrides.getOwnStatus() : instance.getStatus();
        return instance.hasOverrides()
                ? instance.toBuilder().setStatus(stored).clearOverrides().build()
                : instance;
    }

    /**
     * The hosts of the endpoints as they were registered. Parses no other field, unless the instance is stored with the
     * non-canonical encoding of its request.
     */
    public List<String> hosts() {
        List<String> hosts = new ArrayList<>(2);
        if (commonFrom == 0) {
            toInstance().getEndpointsList().forEach(endpoint -> hosts.add(endpoint.getHost()));
            return hosts;
        }
        WireReader in = new WireReader(own);
        in.select(0, commonFrom);
        in.readBytes(Instance.KEY_FIELD_NUMBER);
        while (in.readBytes(Instance.ENDPOINTS_FIELD_NUMBER)) {
            int next = in.valueEnd();
            in.select(in.valueStart(), next);
            in.readBytes(Endpoint.NAME_FIELD_NUMBER);
            in.readBytes(Endpoint.PROTOCOL_FIELD_NUMBER);
            boolean hasHost = in.readBytes(Endpoint.HOST_FIELD_NUMBER);
            int from = in.valueStart();
            int length = in.valueEnd() - from;
            in.readVarint(Endpoint.PORT_FIELD_NUMBER);
            hosts.add(
                    hasHost && in.isAtEnd()
                            ? new String(own, from, length, StandardCharsets.UTF_8)
                            : toInstance().getEndpoints(hosts.size()).getHost());
            in.select(next, commonFrom);
        }
        return hosts;
    }

    /** Returns the encoded {@link Instance}. Every call copies the bytes. */
    public ByteString encoded() {
        byte[] bytes = new byte[size()];
        ByteBuffer.wrap(bytes).put(own, 0, commonFrom).put(common).put(own, commonFrom, own.length - commonFrom);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Writes the length of the encoded {@link Instance} and the encoding, without a temporary copy. */
    public void writeDelimitedTo(CodedOutputStream out) throws IOException {
        out.writeUInt32NoTag(size());
        out.write(own, 0, commonFrom);
        out.write(common, 0, common.length);
        out.write(own, commonFrom, own.length - commonFrom);
    }

    /** Writes the encoded {@link Instance}. */
    public void writeTo(WireWriter out) {
        out.bytes(own, commonFrom, own.length);
        out.bytes(common);
        out.bytes(own, 0, commonFrom);
    }

    /** Whether the first {@code length} bytes are the encoded {@link Instance}. */
    public boolean isEncodedAs(byte[] bytes, int length) {
        int commonTo = commonFrom + common.length;
        return length == size()
                && Arrays.equals(bytes, 0, commonFrom, own, 0, commonFrom)
                && Arrays.equals(bytes, commonFrom, commonTo, common, 0, common.length)
                && Arrays.equals(bytes, commonTo, length, own, commonFrom, own.length);
    }

    /** The size of the encoded {@link Instance} in bytes. */
    public int size() {
        return own.length + common.length;
    }

    /**
     * The heap that the instance takes in the catalog: the record, its key, and its entries in the service and in the {@link LeaseIndex}.
     * Shared bytes count for each instance, because sharing differs between nodes.
     */
    public int heapBytes() {
        int inLeaseIndex = lease == 0 ? 0 : HeapBytes.MAP_ENTRY + HeapBytes.NUMBER + HeapBytes.ARRAY;
        return 64 + 2 * HeapBytes.ARRAY + size() + 24 + HeapBytes.name(id()) + HeapBytes.MAP_ENTRY + inLeaseIndex;
    }

    public ServiceName service() {
        return key.service();
    }

    /** The id of the instance within the service. */
    public String id() {
        return key.id();
    }

    public InstanceName key() {
        return key;
    }

    /** The status that readers see. */
    public Status status() {
        Status known = Status.forNumber(status);
        return known == null ? Status.UNRECOGNIZED : known;
    }

    /** The status without maintenance. */
    public Status storedStatus() {
        return inMaintenance ? withoutMaintenance().getStatus() : status();
    }

    /** Whether the status is DRAINING because maintenance covers the instance. */
    public boolean inMaintenance() {
        return inMaintenance;
    }

    /** Whether somebody other than its process has drained the instance, or has set its weight or metadata. */
    public boolean isOverridden() {
        return overridden;
    }

    /** Whether the status is DOWN only because the process has probably crashed. */
    public boolean isSuspected() {
        return suspected;
    }

    /** Whether the status is UP, which means that it accepts calls. */
    public boolean serving() {
        return status == Status.STATUS_UP_VALUE;
    }

    /** The lease that the instance is registered under, 0 for none. */
    public long lease() {
        return lease;
    }

    /** The incarnation. A newer incarnation of the same key fences this process. */
    public long incarnation() {
        return incarnation;
    }

    /** The revision of the last change. */
    public long modifyRevision() {
        return modifyRevision;
    }

    /** The fingerprint of the encoded bytes. */
    public long fingerprint() {
        return fingerprint;
    }
}
