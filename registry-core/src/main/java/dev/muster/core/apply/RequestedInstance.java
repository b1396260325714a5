// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceReader;
import dev.muster.core.catalog.InstanceValues;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.validation.Validation;
import dev.muster.v1.Instance;
import dev.muster.v1.Overrides;
import dev.muster.v1.Status;

/** The instance in a registration: its values and its encoding. Immutable. */
final class RequestedInstance {
    private final InstanceValues values;
    private final byte[] encoded;
    /** Whether {@link Fingerprint#encode} would write the same bytes. Then the instance need not be parsed. */
    private final boolean canonical;

    private RequestedInstance(InstanceValues values, byte[] encoded, boolean canonical) {
        this.values = values;
        this.encoded = encoded;
        this.canonical = canonical;
    }

    /** Reads the encoded instance without checking any rules. */
    static RequestedInstance of(ByteString instance) {
        byte[] encoded = instance.toByteArray();
        InstanceValues values = InstanceReader.read(encoded, 0, encoded.length);
        return values == null
                ? new RequestedInstance(InstanceValues.of(parse(encoded)), encoded, false)
                : new RequestedInstance(values, encoded, true);
    }

    static Instance parse(byte[] encoded) {
        try {
            return Instance.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw Rejection.invalid("instance", encoded.length + " bytes", "an encoded instance");
        }
    }

    InstanceValues values() {
        return values;
    }

    InstanceName name() {
        return new InstanceName(
                ServiceName.of(values.key().namespace(), values.key().service()),
                values.key().id());
    }

    /**
     * Returns the encoding that the catalog stores. It has all defaults written out and none of the fields that only
     * the registry sets.
     */
    byte[] normalized(Validation rules) {
        boolean normalized = isNormalized();
        if (normalized && (canonical || !rules.past().encodesInstances())) {
            return encoded;
        }
        Instance instance = parse(encoded);
        return Fingerprint.encode(normalized ? instance : normalize(instance, rules));
    }

    private boolean isNormalized() {
        String service = values.key().service();
        return !values.key().namespace().isEmpty()
                && service.equals(ServiceName.lowerCase(service))
                && values.weight() != 0
                && values.status() != Status.STATUS_UNSPECIFIED_VALUE
                && !values.hasRegistryFields();
    }

    private static Instance normalize(Instance instance, Validation rules) {
        return instance.toBuilder()
                .setKey(InstanceName.of(instance.getKey()).toProto())
                .setWeight(instance.getWeight() == 0 ? Limits.DEFAULT_WEIGHT : instance.getWeight())
                .setStatus(status(instance, rules))
                .clearLease()
                .clearIncarnation()
                .clearCreateRevision()
                .clearModifyRevision()
                .clearRegisteredAtMillis()
                .clearOverrides()
                .build();
    }

    /**
     * Returns the status to register. A caller may write back an instance that it has read while maintenance showed it as DRAINING, or
     * crash detection as DOWN. It does not mean to set that status, so the instance's own status from the overrides is used.
     */
    private static Status status(Instance instance, Validation rules) {
        Overrides read = instance.getOverrides();
        boolean isShown =
                (instance.getStatus() == Status.STATUS_DRAINING && read.getMaintenance() && !read.hasDrainedBy())
                        || (instance.getStatus() == Status.STATUS_DOWN
                                && read.getSuspected()
                                && rules.past().hasSuspicions());
        Status status =
                isShown && read.getOwnStatus() != Status.UNRECOGNIZED ? read.getOwnStatus() : instance.getStatus();
        return status == Status.STATUS_UNSPECIFIED ? Status.STATUS_UP : status;
    }
}
