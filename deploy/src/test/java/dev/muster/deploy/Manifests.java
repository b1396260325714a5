// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Objects of Kubernetes. */
record Manifests(List<JsonObject> objects) {
    static Manifests read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    static Manifests parse(String yaml) {
        List<JsonObject> objects = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(yaml)
                .forEach(object -> objects.add(new Gson().toJsonTree(object).getAsJsonObject()));
        return new Manifests(objects);
    }

    /** Returns each object as {@code KIND/NAME}. */
    List<String> names() {
        return objects.stream()
                .map(object -> text(object, "kind") + "/" + text(object, "metadata/name"))
                .toList();
    }

    /** Returns the object {@code KIND/NAME}. */
    JsonObject get(String name) {
        return objects.get(names().indexOf(name));
    }

    /** Returns the text at a path of keys and indexes, such as {@code spec/containers/0/image}; empty if there is none. */
    static String text(JsonElement object, String path) {
        return find(object, path).stream()
                .map(JsonElement::getAsString)
                .findFirst()
                .orElse("");
    }

    static List<String> texts(JsonElement object, String path) {
        return items(object, path).stream().map(JsonElement::getAsString).toList();
    }

    /** Returns the items of the list at a path; none if there is no list. */
    static List<JsonElement> items(JsonElement object, String path) {
        return find(object, path).stream()
                .flatMap(list -> list.getAsJsonArray().asList().stream())
                .toList();
    }

    /** Returns the keys of the object at a path; none if there is no object. */
    static List<String> keys(JsonElement object, String path) {
        return find(object, path).stream()
                .flatMap(map -> map.getAsJsonObject().keySet().stream())
                .toList();
    }

    private static List<JsonElement> find(JsonElement object, String path) {
        JsonElement found = object;
        for (String step : path.split("/", -1)) {
            found = found.isJsonArray()
                    ? found.getAsJsonArray().get(Integer.parseInt(step))
                    : found.getAsJsonObject().get(step);
            if (found == null) {
                return List.of();
            }
        }
        return List.of(found);
    }
}
