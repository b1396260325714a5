// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http.json;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import dev.muster.core.keyspace.Uint128;
import dev.muster.response.Body;
import dev.muster.response.LazyTexts;
import dev.muster.response.ListElements;
import dev.muster.response.ListMessage;
import dev.muster.v1.Moment;
import dev.muster.v1.Number;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes messages as JSON. A field is absent if the message does not contain it; all others appear even if they have their
 * default value. Stateless.
 */
public final class MessageWriter {
    /** The longest list that is written inline. Writing it takes less time than a handoff to another thread. */
    private static final int MAX_SHORT_LIST = 16;

    private MessageWriter() {}

    /** Returns the message as a JSON object on one line. */
    public static String toJson(Message message) {
        StringWriter text = new StringWriter();
        try {
            write(message, new JsonWriter(text), field -> {});
        } catch (IOException e) {
            throw new UncheckedIOException("a StringWriter does not fail", e);
        }
        return text.toString();
    }

    /**
     * Returns the JSON of a message with a list, between {@code before} and {@code after}. It is the same as for the complete message.
     * Unless the list is short, its elements are written lazily, as the client reads them.
     */
    public static Body toJson(String before, ListMessage message, String after) {
        StringWriter text = new StringWriter().append(before);
        AtomicInteger listEnd = new AtomicInteger();
        try {
            write(message.head(), new JsonWriter(text), field -> {
                if (field.parents().isEmpty() && field.field().getNumber() == message.field()) {
                    listEnd.set(text.getBuffer().length() - "]".length());
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("a StringWriter does not fail", e);
        }
        String head = text.append(after).toString();
        ListElements elements = message.elements();
        Iterable<String> parts = LazyTexts.list(
                head.substring(0, listEnd.get()),
                () -> IntStream.range(0, elements.count())
                        .mapToObj(i -> toJson(elements.get(i)))
                        .iterator(),
                ",",
                head.substring(listEnd.get()));
        return elements.count() <= MAX_SHORT_LIST
                ? Body.of(String.join("", parts))
                : Body.streamed(parts, elements.heldBytes() + head.length());
    }

    private static void write(Message message, JsonWriter json, Consumer<JsonField> afterField) throws IOException {
        json.beginObject();
        for (JsonField field : MessageFields.of(message.getDescriptorForType()).values()) {
            Message owner = field.owner(message);
            if (owner != null && isPresent(field, owner)) {
                json.name(field.name());
                writeValue(field, owner.getField(field.field()), json);
                afterField.accept(field);
            }
        }
        json.endObject();
    }

    private static boolean isPresent(JsonField field, Message owner) {
        if (field.field().hasPresence()) {
            return owner.hasField(field.field());
        }
        return field.isList()
                || switch (field.kind()) {
                    case TIME -> (long) owner.getField(field.field()) != 0;
                    case CONSTANT -> ((EnumValueDescriptor) owner.getField(field.field())).getNumber() != 0;
                    default -> true;
                };
    }

    private static void writeValue(JsonField field, Object value, JsonWriter json) throws IOException {
        if (!field.isList()) {
            writeOne(field, value, json);
            return;
        }
        json.beginArray();
        for (Object each : (List<?>) value) {
            writeOne(field, each, json);
        }
        json.endArray();
    }

    private static void writeOne(JsonField field, Object value, JsonWriter json) throws IOException {
        switch (field.kind()) {
            case TEXT -> json.value((String) value);
            case FLAG -> json.value((boolean) value);
            case INTEGER -> json.jsonValue(integer(field, value));
            case BITS -> json.value(String.format("%016x", (long) value));
            case TIME -> json.value(Instant.ofEpochMilli((long) value).toString());
            case BYTES -> json.value(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case CONSTANT -> json.value(JsonField.constant((EnumValueDescriptor) value));
            case KEY -> json.value(Uint128.of((Number) value).toString());
            case TOKEN -> json.value(Long.toUnsignedString((long) value));
            case MOMENT -> writeMoment((Moment) value, json);
            case PAIRS -> writePairs((List<?>) value, json);
            case OBJECT -> write((Message) value, json, inner -> {});
        }
    }

    private static String integer(JsonField field, Object value) {
        return switch (field.field().getType()) {
            case UINT64 -> Long.toUnsignedString((long) value);
            case UINT32 -> Integer.toUnsignedString((int) value);
            // The age of an answer is -1 if it is unknown.
            case SINT64 -> (long) value < 0 ? "null" : value.toString();
            default -> value.toString();
        };
    }

    private static void writeMoment(Moment moment, JsonWriter json) throws IOException {
        if (moment.hasTimeMillis()) {
            json.value(Instant.ofEpochMilli(moment.getTimeMillis()).toString());
        } else {
            json.jsonValue(Long.toUnsignedString(moment.getRevision()));
        }
    }

    private static void writePairs(List<?> entries, JsonWriter json) throws IOException {
        json.beginObject();
        for (Object entry : entries) {
            Map.Entry<String, String> pair = pair((Message) entry);
            json.name(pair.getKey()).value(pair.getValue());
        }
        json.endObject();
    }

    private static Map.Entry<String, String> pair(Message entry) {
        return Map.entry((String) entry.getField(entry.getDescriptorForType().findFieldByNumber(1)), (String)
                entry.getField(entry.getDescriptorForType().findFieldByNumber(2)));
    }
}
