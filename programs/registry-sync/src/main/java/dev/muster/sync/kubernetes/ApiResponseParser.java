// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import dev.muster.client.InstanceStatus;
import dev.muster.core.name.ServiceName;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses the responses of an API server, one EndpointSlice at a time. Unneeded fields are skipped without being kept. A
 * response that is not clearly a complete list is a failure. Stateless.
 */
final class ApiResponseParser {
    /** The maximum length of an array in a slice. Kubernetes permits this many ports, and fewer of everything else. */
    private static final int MAX_ELEMENTS = 20_000;

    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** The resource version and the continue token of a page. The last page has an empty token. */
    record Page(String version, String continuation) {}

    /** The wanted values of an object and of the objects in it, by paths such as {@code metadata.name}. */
    private static final class Fields {
        final Map<String, String> texts = new HashMap<>();
        final List<Slice.Port> ports = new ArrayList<>();
        final List<Slice.Target> targets = new ArrayList<>();

        String text(String path) {
            return texts.getOrDefault(path, "");
        }

        String required(String path) throws MalformedJsonException {
            if (text(path).isEmpty()) {
                throw new MalformedJsonException("no " + path);
            }
            return text(path);
        }

        int number(String path) {
            return Integer.parseInt(texts.getOrDefault(path, "0"));
        }
    }

    private interface Step {
        void read() throws IOException;
    }

    private ApiResponseParser() {}

    static Page page(InputStream body, Consumer<Slice> receiver) throws IOException {
        BoundedResponseStream input = new BoundedResponseStream(body);
        JsonReader json = reader(input);
        Fields list = new Fields();
        boolean hasItems = false;
        try {
            json.beginObject();
            while (json.hasNext()) {
                String name = json.nextName();
                if (name.equals("items")) {
                    hasItems = true;
                    readArray(json, Integer.MAX_VALUE, () -> {
                        receiver.accept(slice(object(json)));
                        input.beginObject();
                    });
                } else {
                    readValue(json, name, list);
                }
            }
            json.endObject();
            if (!hasItems || !list.text("kind").equals("EndpointSliceList") || json.peek() != JsonToken.END_DOCUMENT) {
                throw new MalformedJsonException("no EndpointSliceList");
            }
            return new Page(list.required("metadata.resourceVersion"), list.text("metadata.continue"));
        } catch (MalformedJsonException | EOFException | IllegalStateException | NumberFormatException e) {
            throw KubernetesException.ofFormat(e);
        }
    }

    /** Reads a watch to its end, and returns its last version. */
    static String events(InputStream body, String since, Consumer<Slice> receiver) throws IOException {
        BoundedResponseStream input = new BoundedResponseStream(body);
        String version = since;
        try {
            for (byte[] line = input.line(); line.length > 0; line = input.line()) {
                Fields event = object(reader(new ByteArrayInputStream(line)));
                switch (event.text("type")) {
                    case "ADDED", "MODIFIED" -> receiver.accept(slice(event));
                    case "DELETED" -> receiver.accept(slice(event).deleted());
                    case "BOOKMARK" -> {}
                    case "ERROR" -> throw KubernetesException.ofStatus(event.number("code"), event.text("message"));
                    default -> throw new MalformedJsonException("no event of a watch");
                }
                version = event.required("metadata.resourceVersion");
            }
            return version;
        } catch (MalformedJsonException | EOFException | IllegalStateException | NumberFormatException e) {
            throw KubernetesException.ofFormat(e);
        }
    }

    /** Returns the message of an error response; empty if it has none, as with the error page of a proxy. */
    static String message(InputStream body) {
        try {
            return object(reader(new BoundedResponseStream(body))).text("message");
        } catch (IOException | IllegalStateException | NumberFormatException noStatus) {
            return "";
        }
    }

    private static JsonReader reader(InputStream input) {
        return new JsonReader(new InputStreamReader(input, StandardCharsets.UTF_8));
    }

    private static Slice slice(Fields fields) throws MalformedJsonException {
        String namespace = fields.required("metadata.namespace");
        String service = fields.text("metadata.labels.kubernetes.io/service-name");
        // Validate the names, because the label can have a value that is not a valid Service name.
        boolean isService = DNS_LABEL.matcher(namespace).matches()
                && DNS_LABEL.matcher(service).matches();
        return new Slice(
                fields.required("metadata.name"),
                new ServiceName(namespace, isService ? service : ""),
                fields.required("addressType"),
                fields.ports,
                fields.targets);
    }

    private static Slice.Port port(Fields fields) {
        return new Slice.Port(
                fields.text("name"), fields.text("protocol"), fields.text("appProtocol"), fields.number("port"));
    }

    private static Slice.Target target(Fields fields) throws MalformedJsonException {
        boolean isPod = fields.text("targetRef.kind").equals("Pod");
        return new Slice.Target(
                fields.required("addresses"),
                isPod ? fields.text("targetRef.name") : "",
                fields.text("targetRef.uid"),
                fields.text("nodeName"),
                fields.text("zone"),
                status(fields));
    }

    /**
     * Derives the status from the conditions of an endpoint. With {@code publishNotReadyAddresses} all pods are ready,
     * so {@code serving} is checked, too. Both conditions default to true.
     */
    private static InstanceStatus status(Fields target) {
        if (target.text("conditions.terminating").equals("true")) {
            return InstanceStatus.DRAINING;
        }
        return target.text("conditions.ready").equals("false")
                        || target.text("conditions.serving").equals("false")
                ? InstanceStatus.STARTING
                : InstanceStatus.UP;
    }

    private static Fields object(JsonReader json) throws IOException {
        Fields fields = new Fields();
        readObject(json, "", fields);
        return fields;
    }

    private static void readObject(JsonReader json, String prefix, Fields into) throws IOException {
        json.beginObject();
        while (json.hasNext()) {
            readValue(json, prefix + json.nextName(), into);
        }
        json.endObject();
    }

    private static void readValue(JsonReader json, String path, Fields into) throws IOException {
        if (json.peek() == JsonToken.NULL) {
            json.nextNull();
            return;
        }
        switch (path) {
            case "object" -> readObject(json, "", into);
            case "metadata", "metadata.labels", "conditions", "targetRef" -> readObject(json, path + ".", into);
            case "ports" -> readArray(json, MAX_ELEMENTS - into.ports.size(), () -> into.ports.add(port(object(json))));
            case "endpoints" ->
                readArray(json, MAX_ELEMENTS - into.targets.size(), () -> into.targets.add(target(object(json))));
            // Only the first address has a meaning.
            case "addresses" -> readArray(json, MAX_ELEMENTS, () -> into.texts.putIfAbsent(path, json.nextString()));
            case "conditions.ready", "conditions.serving", "conditions.terminating" ->
                into.texts.put(path, String.valueOf(json.nextBoolean()));
            case "kind",
                    "type",
                    "code",
                    "message",
                    "metadata.resourceVersion",
                    "metadata.continue",
                    "metadata.name",
                    "metadata.namespace",
                    "metadata.labels.kubernetes.io/service-name",
                    "addressType",
                    "name",
                    "protocol",
                    "appProtocol",
                    "port",
                    "nodeName",
                    "zone",
                    "targetRef.kind",
                    "targetRef.name",
                    "targetRef.uid" -> into.texts.put(path, json.nextString());
            default -> json.skipValue();
        }
    }

    private static void readArray(JsonReader json, int most, Step element) throws IOException {
        if (json.peek() == JsonToken.NULL) {
            json.nextNull();
            return;
        }
        json.beginArray();
        for (int count = 0; json.hasNext(); count++) {
            if (count == most) {
                throw new MalformedJsonException("an array of more than " + most + " elements");
            }
            element.read();
        }
        json.endArray();
    }
}
