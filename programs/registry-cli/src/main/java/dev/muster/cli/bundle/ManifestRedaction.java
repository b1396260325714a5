// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reduces manifests to the values that are known to be no secrets. Applications get their secrets as arguments and variables, in
 * forms that no pattern can recognize. The values of unknown keys are replaced, too. Pure functions.
 *
 * <p>Of the commands, only the programs stay; {@code muster server} and {@code muster backup} keep their arguments.
 * Metadata, queries of URLs and environment variables lose their values, except for the variables of Muster, the
 * locale, and the sizes and switches of the JVM.
 */
final class ManifestRedaction {
    private static final Pattern PLAIN = Pattern.compile(
            "kind|folder|after|start|drain|grace|pid-file" + "|trial|copies|overlap|user|environment-file"
                    + "|(restart|memory|routes|register\\.endpoints)\\..+"
                    + "|register\\.(service|id|namespace|zone|version|weight)"
                    + "|(ready|alive)\\.(tcp|grpc|every|timeout|failures)"
                    + "|environment\\.(MUSTER_\\w+|JAVA_HOME|LANG|LC_\\w+|TZ|PATH)");
    private static final Pattern COMMAND = Pattern.compile("argv|before|stop|reload|check|(ready|alive)\\.exec");
    private static final Pattern URL = Pattern.compile("(ready|alive)\\.http");
    private static final Pattern JAVA_OPTIONS = Pattern.compile("environment\\.\\w*JAVA\\w*_OPT(ION)?S");

    private static final Pattern PROGRAM = Pattern.compile("[\\w./+-]+");
    /** Sizes and switches of the JVM, but no properties and no texts. */
    private static final Pattern JVM_OPTION = Pattern.compile("-X(X:[+-]\\w+|(m[nsx]|ss|X:\\w+=)[0-9.]+[kKmMgG]?)");

    private ManifestRedaction() {}

    /** Returns a copy of the manifest with all keys, but only the harmless values. */
    static JsonElement reduce(JsonElement manifest) {
        return reduce("", manifest);
    }

    /** Returns whether the unit is a node of the registry. */
    static boolean isNode(JsonElement manifest) {
        return manifest instanceof JsonObject unit && isMuster(unit.get("argv"), "server");
    }

    /** {@code name} is the full name of the value, such as {@code ready.exec}. */
    private static JsonElement reduce(String name, JsonElement value) {
        if (value instanceof JsonObject section) {
            String prefix = name.isEmpty() ? "" : name + ".";
            JsonObject reduced = new JsonObject();
            section.asMap().forEach((key, nested) -> reduced.add(key, reduce(prefix + key, nested)));
            return reduced;
        }
        if (COMMAND.matcher(name).matches() && value instanceof JsonArray words) {
            return command(words);
        }
        if (URL.matcher(name).matches() && value instanceof JsonPrimitive url) {
            return new JsonPrimitive(url.getAsString().replaceFirst("(?s)\\?.*", "?" + SecretRedactor.REMOVED));
        }
        if (JAVA_OPTIONS.matcher(name).matches() && value instanceof JsonPrimitive options) {
            return new JsonPrimitive(Stream.of(options.getAsString().strip().split("\\s+", -1))
                    .map(option -> JVM_OPTION.matcher(option).matches() ? option : SecretRedactor.REMOVED)
                    .collect(Collectors.joining(" ")));
        }
        return PLAIN.matcher(name).matches() ? value : new JsonPrimitive(SecretRedactor.REMOVED);
    }

    /**
     * Redacts the arguments of a command, except for {@code muster server} and {@code muster backup}. Other Muster commands can have the
     * command of an application as their arguments.
     */
    private static JsonArray command(JsonArray words) {
        if (isMuster(words, "server") || isMuster(words, "backup")) {
            return words;
        }
        JsonArray reduced = new JsonArray();
        for (JsonElement word : words) {
            boolean isProgram = reduced.isEmpty() && PROGRAM.matcher(text(word)).matches();
            reduced.add(isProgram ? text(word) : SecretRedactor.REMOVED);
        }
        return reduced;
    }

    private static boolean isMuster(@Nullable JsonElement argv, String command) {
        return argv instanceof JsonArray words
                && words.size() > 1
                && text(words.get(0)).endsWith("/muster")
                && text(words.get(1)).equals(command);
    }

    private static String text(JsonElement word) {
        return word instanceof JsonPrimitive text ? text.getAsString() : "";
    }
}
