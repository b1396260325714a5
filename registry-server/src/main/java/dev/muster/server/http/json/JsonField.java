// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http.json;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A field of a JSON object, and where its value is in the message. Names and values have the same form as in the JSON output
 * of the command line:
 *
 * <ul>
 *   <li>Names are in camel case.
 *   <li>Times are strings in the form of RFC 3339, and their names do not end with "Millis".
 *   <li>Constants are in lower case, without the name of their type.
 *   <li>Counters, revisions and leases are numbers. Random 64-bit values, fencing tokens and the numbers of keyspaces are
 *       strings, because many JSON parsers round numbers to 53 bits.
 * </ul>
 *
 * @param parents the fields that lead from the message to the message with the field; empty for a field of the message
 *     itself
 * @param field the field in the schema
 * @param name the name in JSON
 * @param kind the form of the value
 */
record JsonField(List<FieldDescriptor> parents, FieldDescriptor field, String name, Kind kind) {
    /** The form of a value. */
    enum Kind {
        TEXT,
        FLAG,
        INTEGER,
        /** 16 hexadecimal digits. */
        BITS,
        TIME,
        /** Base64. */
        BYTES,
        CONSTANT,
        /** A number of a keyspace, in decimal. */
        KEY,
        /** A fencing token, in decimal. */
        TOKEN,
        /** A revision or a time. */
        MOMENT,
        /** An object with any names and strings as values. */
        PAIRS,
        OBJECT
    }

    private static final String MILLIS = "Millis";
    private static final String UNSPECIFIED = "UNSPECIFIED";

    private static final Set<String> ALWAYS_SET =
            Set.of("muster.v1.Header", "muster.v1.InstanceKey", "muster.v1.InstanceCounts");
    private static final Set<String> DURATIONS = Set.of("muster.v1.StatusResponse.uptime_millis");

    static JsonField of(FieldDescriptor field) {
        Kind kind = kind(field);
        String name = field.getJsonName();
        boolean shortened = kind == Kind.TIME && name.endsWith(MILLIS);
        return new JsonField(
                List.of(), field, shortened ? name.substring(0, name.length() - MILLIS.length()) : name, kind);
    }

    private static Kind kind(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> Kind.TEXT;
            case BOOL -> Kind.FLAG;
            case BYTES -> Kind.BYTES;
            case ENUM -> Kind.CONSTANT;
            case FIXED64 -> Kind.BITS;
            case UINT64 -> field.getName().equals("token") ? Kind.TOKEN : Kind.INTEGER;
            case INT64 -> DURATIONS.contains(field.getFullName()) ? Kind.INTEGER : Kind.TIME;
            case MESSAGE ->
                switch (field.getMessageType().getFullName()) {
                    case "muster.v1.Number" -> Kind.KEY;
                    case "muster.v1.Moment" -> Kind.MOMENT;
                    case "muster.v1.Metadata" -> Kind.PAIRS;
                    default -> field.isMapField() ? Kind.PAIRS : Kind.OBJECT;
                };
            default -> Kind.INTEGER;
        };
    }

    JsonField below(FieldDescriptor parent) {
        return new JsonField(Stream.concat(Stream.of(parent), parents.stream()).toList(), field, name, kind);
    }

    /**
     * Whether the field appears in every JSON object of its type that the registry writes. A field of a nested message does so
     * only if that message is always set, like the header of a response or the key of an instance.
     */
    boolean isAlwaysWritten() {
        return parents.stream()
                        .allMatch(parent -> ALWAYS_SET.contains(
                                        parent.getMessageType().getFullName())
                                && !parent.getContainingType().getFullName().equals("muster.v1.Event"))
                && !field.hasPresence()
                && kind != Kind.TIME
                && kind != Kind.CONSTANT;
    }

    boolean isList() {
        return field.isRepeated() && kind != Kind.PAIRS;
    }

    /** Returns the message that contains the field; null if it is absent. */
    @Nullable
    Message owner(Message message) {
        Message owner = message;
        for (FieldDescriptor parent : parents) {
            if (!owner.hasField(parent)) {
                return null;
            }
            owner = (Message) owner.getField(parent);
        }
        return owner;
    }

    /** Returns the builder of the message that contains the field. */
    Message.Builder owner(Message.Builder message) {
        Message.Builder owner = message;
        for (FieldDescriptor parent : parents) {
            owner = owner.getFieldBuilder(parent);
        }
        return owner;
    }

    /** Returns the JSON form of a constant: {@code STATUS_UP} is "up". */
    static String constant(EnumValueDescriptor value) {
        String unspecified = value.getType().findValueByNumber(0).getName();
        return value.getName()
                .substring(unspecified.length() - UNSPECIFIED.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
