// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.ServiceName;
import dev.muster.core.wire.WireReader;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Overrides;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored {@link Instance} that the registry needs, and the offsets of the others. A starting node reads
 * all its instances, and parsing them completely would take several times as long.
 *
 * <p>Only an instance that was stored at feature level 1 can have another encoding than that of {@link Fingerprint#encode}. Such an
 * instance is parsed, and cannot share its encoded version and metadata (the common part) with other instances. The object refers to
 * the given array and is valid only while the array is unchanged.
 */
final class ScannedInstance {
    private final byte[] bytes;
    private final int from;
    private final int to;
    private int serviceFrom;
    private int serviceTo;
    private int idFrom;
    private int idTo;
    private int commonFrom;
    private int commonTo;
    private int status;
    private long lease;
    private long incarnation;
    private long modifyRevision;
    private Overrides overrides = Overrides.getDefaultInstance();
    /** The key if the instance had to be parsed. */
    private @Nullable InstanceKey parsedKey;

    private ScannedInstance(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
    }

    /** Reads the instance between the two offsets. */
    static ScannedInstance of(byte[] bytes, int from, int to) throws InvalidProtocolBufferException {
        ScannedInstance fields = new ScannedInstance(bytes, from, to);
        if (!fields.read(new WireReader(bytes))) {
            fields.take(Instance.parser().parseFrom(bytes, from, to - from));
        }
        return fields;
    }

    /** Scans the fields without parsing the message. Returns false if it meets an unexpected field. */
    private boolean read(WireReader in) throws InvalidProtocolBufferException {
        in.select(from, to);
        boolean hasKey = in.readBytes(Instance.KEY_FIELD_NUMBER);
        int keyTo = in.position();
        if (!hasKey || !readKey(in)) {
            return false;
        }
        in.select(keyTo, to);
        skipAll(in, Instance.ENDPOINTS_FIELD_NUMBER);
        in.readBytes(Instance.ZONE_FIELD_NUMBER);
        in.readVarint(Instance.WEIGHT_FIELD_NUMBER);
        commonFrom = in.position();
        in.readBytes(Instance.VERSION_FIELD_NUMBER);
        skipAll(in, Instance.METADATA_FIELD_NUMBER);
        commonTo = in.position();
        status = (int) in.readVarint(Instance.STATUS_FIELD_NUMBER);
        lease = in.readVarint(Instance.LEASE_FIELD_NUMBER);
        incarnation = in.readVarint(Instance.INCARNATION_FIELD_NUMBER);
        in.readVarint(Instance.CREATE_REVISION_FIELD_NUMBER);
        modifyRevision = in.readVarint(Instance.MODIFY_REVISION_FIELD_NUMBER);
        in.readVarint(Instance.REGISTERED_AT_MILLIS_FIELD_NUMBER);
        if (in.readBytes(Instance.OVERRIDES_FIELD_NUMBER)) {
            overrides = Overrides.parser().parseFrom(bytes, in.valueStart(), in.valueEnd() - in.valueStart());
        }
        return in.isAtEnd();
    }

    private static void skipAll(WireReader in, int field) {
        boolean more = true;
        while (more) {
            more = in.readBytes(field);
        }
    }

    private boolean readKey(WireReader in) {
        serviceFrom = in.valueStart();
        in.select(serviceFrom, in.valueEnd());
        in.readBytes(InstanceKey.NAMESPACE_FIELD_NUMBER);
        in.readBytes(InstanceKey.SERVICE_FIELD_NUMBER);
        serviceTo = in.position();
        boolean hasId = in.readBytes(InstanceKey.ID_FIELD_NUMBER);
        idFrom = in.valueStart();
        idTo = in.valueEnd();
        return hasId && in.isAtEnd();
    }

    private void take(Instance instance) {
        parsedKey = instance.getKey();
        status = instance.getStatusValue();
        lease = instance.getLease();
        incarnation = instance.getIncarnation();
        modifyRevision = instance.getModifyRevision();
        overrides = instance.getOverrides();
        commonFrom = from;
        commonTo = from;
    }

    /** The encoded namespace and service name; empty if the instance had to be parsed. */
    byte[] encodedService() {
        return parsedKey == null ? Arrays.copyOfRange(bytes, serviceFrom, serviceTo) : new byte[0];
    }

    /** Whether the instance belongs to the service with this encoded name. */
    boolean belongsTo(byte[] encodedService) {
        return parsedKey == null
                && Arrays.equals(bytes, serviceFrom, serviceTo, encodedService, 0, encodedService.length);
    }

    ServiceName service() throws InvalidProtocolBufferException {
        InstanceKey key = parsedKey == null
                ? InstanceKey.parser().parseFrom(bytes, serviceFrom, serviceTo - serviceFrom)
                : parsedKey;
        return ServiceName.of(key.getNamespace(), key.getService());
    }

    String id() {
        return parsedKey == null ? new String(bytes, idFrom, idTo - idFrom, StandardCharsets.UTF_8) : parsedKey.getId();
    }

    int status() {
        return status;
    }

    long lease() {
        return lease;
    }

    long incarnation() {
        return incarnation;
    }

    long modifyRevision() {
        return modifyRevision;
    }

    Overrides overrides() {
        return overrides;
    }

    /** The fingerprint of the encoded instance. */
    long fingerprint() {
        return Fingerprint.of(bytes, from, to);
    }

    /** The offset in the encoding at which the version and the metadata begin. Instances of a service can share these bytes. */
    int commonFrom() {
        return commonFrom - from;
    }

    /** The encoded version and metadata, which many instances of a service have in common. */
    byte[] common() {
        return Arrays.copyOfRange(bytes, commonFrom, commonTo);
    }

    /** Whether the encoded version and metadata equal these bytes. */
    boolean hasCommon(byte[] common) {
        return Arrays.equals(bytes, commonFrom, commonTo, common, 0, common.length);
    }

    /** The encoding without the version and the metadata. */
    byte[] own() {
        int head = commonFrom - from;
        byte[] own = new byte[head + to - commonTo];
        ByteBuffer.wrap(own).put(bytes, from, head).put(bytes, commonTo, to - commonTo);
        return own;
    }
}
