// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceValues;
import dev.muster.core.catalog.InstanceValues.EndpointValues;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Validates the fields of instances without the state; see {@link Validation}. Immutable, thus thread-safe. */
public final class InstanceValidation {
    private final Validation rules;

    InstanceValidation(Validation rules) {
        this.rules = rules;
    }

    public void instance(InstanceValues instance) {
        rules.rejectUnknownField(
                Validation.lowest(
                        instance.unknownField(),
                        instance.hasOverrides() && !rules.past().hasOverrides() ? Instance.OVERRIDES_FIELD_NUMBER : 0),
                "instance");
        rules.rejectUnknownField(instance.key().unknownField(), InstanceKeyFieldPaths.OF_INSTANCE.key());
        rules.key(
                InstanceKeyFieldPaths.OF_INSTANCE,
                instance.key().namespace(),
                instance.key().service(),
                instance.key().id());
        int count = instance.endpoints().size();
        if (count < 1 || count > Limits.MAX_ENDPOINTS) {
            throw Rejection.invalid("instance.endpoints", count, "1 to " + Limits.MAX_ENDPOINTS);
        }
        for (int i = 0; i < count; i++) {
            endpoint(instance.endpoints(), i);
        }
        TextRules.checkText("instance.zone", instance.zone(), Limits.MAX_LABEL_CHARS);
        TextRules.checkText("instance.version", instance.version(), Limits.MAX_LABEL_CHARS);
        weight("instance.weight", instance.weight());
        metadata("instance.metadata", instance.metadata());
        Status status = Status.forNumber(instance.status());
        status("instance.status", status == null ? Status.UNRECOGNIZED : status, true);
    }

    /** Checks metadata that was merged from several requests. */
    public void storedMetadata(Map<String, String> metadata) {
        metadata("metadata with the entries that stay", metadata.entrySet());
    }

    static void removedKeys(UpdateRequest request) {
        if (request.getRemoveMetadataCount() > Limits.MAX_METADATA_ENTRIES) {
            throw Rejection.invalid(
                    "remove_metadata", request.getRemoveMetadataCount(), "at most " + Limits.MAX_METADATA_ENTRIES);
        }
        for (String key : request.getRemoveMetadataList()) {
            metadata("remove_metadata", key, "");
            if (request.getMetadata().containsEntries(key)) {
                throw Rejection.invalid("remove_metadata", key, "no key that the same request sets");
            }
        }
    }

    private void endpoint(List<EndpointValues> endpoints, int index) {
        EndpointValues endpoint = endpoints.get(index);
        EndpointFields fields = EndpointFields.ALL.get(index);
        rules.rejectUnknownField(endpoint.unknownField(), fields.endpoint());
        TextRules.checkName(fields.name(), endpoint.name(), Limits.MAX_SHORT_NAME_CHARS);
        TextRules.checkName(fields.protocol(), endpoint.protocol(), Limits.MAX_SHORT_NAME_CHARS);
        rules.host(fields.host(), endpoint.host());
        if (endpoint.port() < 1 || endpoint.port() > Limits.MAX_PORT) {
            throw Rejection.invalid(
                    fields.endpoint() + ".port", Integer.toUnsignedLong(endpoint.port()), "1 to " + Limits.MAX_PORT);
        }
        for (int i = 0; i < index; i++) {
            if (endpoints.get(i).name().equals(endpoint.name())) {
                throw Rejection.invalid(fields.name(), endpoint.name(), "each name once");
            }
        }
    }

    static void weight(String field, int weight) {
        if (weight < 0 || weight > Limits.MAX_WEIGHT) {
            throw Rejection.invalid(field, Integer.toUnsignedLong(weight), "0 to " + Limits.MAX_WEIGHT);
        }
    }

    static void status(String field, Status status, boolean mayBeUnspecified) {
        if (status == Status.UNRECOGNIZED || (status == Status.STATUS_UNSPECIFIED && !mayBeUnspecified)) {
            throw Rejection.invalid(field, status.name(), "STARTING, UP, DRAINING or DOWN");
        }
    }

    static void metadata(String field, Collection<Map.Entry<String, String>> metadata) {
        if (metadata.size() > Limits.MAX_METADATA_ENTRIES) {
            throw Rejection.invalid(
                    field, metadata.size() + " pairs", "at most " + Limits.MAX_METADATA_ENTRIES + " pairs");
        }
        int chars = 0;
        for (Map.Entry<String, String> pair : metadata) {
            metadata(field, pair.getKey(), pair.getValue());
            chars += pair.getKey().length() + pair.getValue().length();
        }
        // A char needs at most three bytes in UTF-8. The exact size is computed only for large metadata.
        if (chars > Limits.MAX_METADATA_BYTES / 3) {
            metadataBytes(field, metadata);
        }
    }

    private static void metadataBytes(String field, Collection<Map.Entry<String, String>> metadata) {
        int bytes = 0;
        for (Map.Entry<String, String> pair : metadata) {
            bytes += utf8Length(pair.getKey()) + utf8Length(pair.getValue());
        }
        if (bytes > Limits.MAX_METADATA_BYTES) {
            throw Rejection.invalid(
                    field, bytes + " bytes", "at most " + Limits.MAX_METADATA_BYTES + " bytes together");
        }
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void metadata(String field, String key, String value) {
        if (key.isEmpty()) {
            throw Rejection.invalid(field + " key", "", "1 to " + Limits.MAX_METADATA_KEY_CHARS + " characters");
        }
        if (!TextRules.isText(key, Limits.MAX_METADATA_KEY_CHARS)) {
            TextRules.checkText(field + " key", key, Limits.MAX_METADATA_KEY_CHARS);
        }
        if (!TextRules.isPrintable(value)) {
            TextRules.checkPrintable(field + "[" + key + "]", value);
        }
    }

    /** The names of an endpoint's fields in rejections. They are created once, because each registration needs them. */
    private record EndpointFields(String endpoint, String name, String protocol, String host) {
        static final List<EndpointFields> ALL = all();

        private static List<EndpointFields> all() {
            List<EndpointFields> all = new ArrayList<>();
            for (int i = 0; i < Limits.MAX_ENDPOINTS; i++) {
                String endpoint = "instance.endpoints[" + i + "]";
                all.add(new EndpointFields(endpoint, endpoint + ".name", endpoint + ".protocol", endpoint + ".host"));
            }
            return List.copyOf(all);
        }
    }
}
