// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.muster.cli.context.CliException;
import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the command of a directory with {@code package.json}. Stateless. */
final class NodePackage {
    /** Matches a start script that can run without a shell and without npm, which needs a home directory and an extra process. */
    private static final Pattern PLAIN_SCRIPT = Pattern.compile("node( +[\\w./=:@-]+)+");

    private NodePackage() {}

    static ManifestDraft draft(Path directory, List<String> arguments) {
        JsonObject description = read(directory.resolve("package.json"));
        JsonElement scripts = description.get("scripts");
        Optional<String> start = text(scripts, "start").map(String::strip);
        boolean needsNpm = start.isPresent()
                && (!PLAIN_SCRIPT.matcher(start.get()).matches()
                        || text(scripts, "prestart").isPresent());
        List<String> command;
        if (needsNpm) {
            command = arguments.isEmpty() ? List.of("npm", "start") : List.of("npm", "start", "--");
        } else {
            command = start.map(script -> List.of(script.split(" +", -1)))
                    .orElseGet(() -> List.of("node", mainFile(directory, description)));
        }
        ManifestDraft draft = new ManifestDraft(
                directory,
                ProgramRecognizer.join(ProgramRecognizer.join(List.of(ProgramRecognizer.ENV), command), arguments),
                text(description, "name")
                        .orElse(ProgramRecognizer.nameOf(directory))
                        .replaceFirst("^@.*/", ""));
        draft.variable("NODE_ENV", "production");
        if (needsNpm) {
            draft.variable("NPM_CONFIG_UPDATE_NOTIFIER", "false");
        }
        return draft;
    }

    /** Returns the file to run if there is no start script. Prefers {@code server.js}, as npm does. */
    private static String mainFile(Path directory, JsonObject description) {
        return Stream.of("server.js", text(description, "main").orElse("index.js"))
                .filter(name -> Files.isRegularFile(directory.resolve(name)))
                .findFirst()
                .map(ManifestDraft::literal)
                .orElseThrow(() -> CliException.invalid(
                        directory + ": nothing to start",
                        "scripts.start in package.json, server.js, or the file that main names"));
    }

    private static JsonObject read(Path file) {
        if (!Files.exists(file)) {
            throw CliException.invalid(
                    file + ": no such file",
                    "a directory for Node.js; for another program, run in its directory: muster keeper init -- COMMAND");
        }
        try {
            if (JsonParser.parseString(TextFile.read(file)) instanceof JsonObject object) {
                return object;
            }
            throw CliException.invalid(file.toString(), "a JSON object");
        } catch (UnreadableFileException e) {
            throw CliException.invalid(file + ": " + e.getMessage(), "a file that can be read");
        } catch (JsonParseException e) {
            throw CliException.invalid(file + ": not JSON", "a JSON object");
        }
    }

    private static Optional<String> text(@Nullable JsonElement parent, String name) {
        return Optional.ofNullable(parent instanceof JsonObject object ? object.get(name) : null)
                .filter(JsonElement::isJsonPrimitive)
                .map(JsonElement::getAsString);
    }
}
