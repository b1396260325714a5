// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http.json;

import static java.util.Map.entry;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.StatusRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the Protobuf field names in error messages of the registry to their JSON names. Thread-safe. */
public final class FieldNames {
    /**
     * Matches the field path at the beginning of an error message, such as {@code changes[0].register.instance.key.id}, or two
     * fields joined by "and".
     */
    private static final Pattern PATH = Pattern.compile("[a-z][a-z0-9_\\[\\].]*(?: and [a-z_]+)?(?=: )");

    private static final Pattern PART = Pattern.compile("([a-z][a-z0-9_]*)(\\.?)");

    /** These fields come from headers of the request. */
    private static final Map<String, String> HEADERS =
            Map.ofEntries(entry("request_key", "Idempotency-Key"), entry("resume_token", "Last-Event-ID"));

    private static final Map<String, String> NAMES = names(List.of(
            ListHostsRequest.getDescriptor(),
            LookupRequest.getDescriptor(),
            GrantLeaseRequest.getDescriptor(),
            AcquireLockRequest.getDescriptor(),
            LedgerRequest.getDescriptor(),
            ListEventsRequest.getDescriptor(),
            StatusRequest.getDescriptor(),
            ChangeAccessRequest.getDescriptor()));

    private FieldNames() {}

    /** Returns the error message with the field path at its beginning translated to JSON names. */
    public static String toJson(String message) {
        Matcher path = PATH.matcher(message);
        return path.lookingAt()
                ? PART.matcher(path.group()).replaceAll(FieldNames::name) + message.substring(path.end())
                : message;
    }

    /** Returns the JSON name of one path segment. The segment of an inlined message is dropped, unless it is the last one. */
    private static String name(MatchResult part) {
        String name = NAMES.getOrDefault(part.group(1), part.group(1));
        return name.isEmpty() ? (part.group(2).isEmpty() ? part.group(1) : "") : name + part.group(2);
    }

    private static Map<String, String> names(List<Descriptor> services) {
        Map<String, String> names = new HashMap<>();
        services.forEach(type -> add(type.getFile(), names));
        names.putAll(HEADERS);
        return Map.copyOf(names);
    }

    private static void add(FileDescriptor file, Map<String, String> names) {
        for (Descriptor type : file.getMessageTypes()) {
            for (FieldDescriptor field : type.getFields()) {
                names.put(
                        field.getName(),
                        MessageFields.isInlined(field)
                                ? ""
                                : JsonField.of(field).name());
            }
        }
        file.getDependencies().forEach(used -> add(used, names));
    }
}
