// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.muster.config.TextFile;
import dev.muster.config.YamlTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads configuration files as JSON, without their comments. Replaces the values of all environment variables in manifests, except
 * for those of Muster, Java and the locale: applications get most of their secrets from there. Stateless.
 */
public final class Manifests {
    private static final String ENVIRONMENT = "environment";
    private static final Pattern KNOWN = Pattern.compile("MUSTER_\\w+|JAVA_\\w+|JDK_JAVA_OPTIONS|LANG|LC_\\w+|TZ|PATH");

    private Manifests() {}

    /** Returns the content of a file. */
    public static JsonObject read(Path file) throws IOException {
        JsonElement content = json(YamlTree.read(TextFile.read(file)));
        JsonObject document = new JsonObject();
        document.addProperty("file", file.toString());
        document.add("content", content);
        return document;
    }

    private static JsonElement json(Object tree) {
        if (tree instanceof Map<?, ?> map) {
            JsonObject object = new JsonObject();
            map.forEach((key, value) -> {
                String name = String.valueOf(key);
                object.add(name, name.equals(ENVIRONMENT) ? environment(value) : json(value));
            });
            return object;
        }
        if (tree instanceof List<?> list) {
            JsonArray array = new JsonArray();
            list.forEach(item -> array.add(json(item)));
            return array;
        }
        return new JsonPrimitive(tree.toString());
    }

    private static JsonElement environment(Object tree) {
        JsonObject variables = new JsonObject();
        if (tree instanceof Map<?, ?> map) {
            map.forEach((name, value) -> variables.addProperty(
                    String.valueOf(name),
                    KNOWN.matcher(String.valueOf(name)).matches() ? String.valueOf(value) : Secrets.REMOVED));
        }
        return variables;
    }
}
