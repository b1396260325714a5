// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The section {@code [Service]} of the keeper's systemd unit with all its drop-ins, as systemd.unit(5) combines them. Immutable.
 *
 * <p>It is read from the files, because {@code systemctl} shows neither a drop-in that systemd has not loaded yet, nor those of a
 * unit that is not installed yet. Both take effect at the keeper's next start.
 *
 * @param files the unit file, and then the drop-ins in the order in which they apply
 */
record SystemdUnit(List<Path> files, List<Directive> directives) {
    static final String NAME = "muster-keeper.service";
    static final SystemdUnit NONE = new SystemdUnit(List.of(), List.of());

    /** The load path of the system manager. An earlier directory hides files of the same name in later ones. */
    private static final List<String> LOAD_PATH = List.of(
            "etc/systemd/system.control",
            "run/systemd/system.control",
            "run/systemd/transient",
            "run/systemd/generator.early",
            "etc/systemd/system",
            "etc/systemd/system.attached",
            "run/systemd/system",
            "run/systemd/system.attached",
            "run/systemd/generator",
            "usr/local/lib/systemd/system",
            "lib/systemd/system",
            "usr/lib/systemd/system",
            "run/systemd/generator.late");

    /** The specifiers that stand for a directory. */
    private static final Map<String, String> SPECIFIERS = Map.of(
            "%%", "%",
            "%C", "/var/cache",
            "%E", "/etc",
            "%L", "/var/log",
            "%S", "/var/lib",
            "%T", "/tmp",
            "%V", "/var/tmp",
            "%h", "/root",
            "%t", "/run");

    private static final Pattern SPECIFIER = Pattern.compile("%.");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*[#;].*\\R?");
    private static final Pattern CONTINUATION = Pattern.compile("\\\\\\R");

    /** One line {@code KEY=VALUE}. */
    record Directive(Path file, String key, String value) {
        List<String> words() {
            return QuotedWords.split(value);
        }

        /** Names the directive for the operator. The value is omitted, because it can contain a secret. */
        @Override
        public String toString() {
            return file + ": " + key;
        }
    }

    /**
     * Reads the unit of a host.
     *
     * @param root the root directory of the host
     * @param shipped the unit file that counts if none is installed yet
     */
    static SystemdUnit read(Path root, Path shipped) throws IOException {
        List<Path> directories = LOAD_PATH.stream().map(root::resolve).toList();
        Map<String, Path> dropIns = new TreeMap<>();
        for (Path directory : directories) {
            addDropIns(directory.resolve(NAME + ".d"), dropIns);
            addDropIns(directory.resolve("muster-.service.d"), dropIns);
        }
        for (Path directory : directories) {
            addDropIns(directory.resolve("service.d"), dropIns);
        }
        List<Path> files = new ArrayList<>(dropIns.values());
        files.add(
                0,
                directories.stream()
                        .map(directory -> directory.resolve(NAME))
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(shipped));
        // A link to /dev/null masks a file.
        files.removeIf(file -> !Files.isRegularFile(file));
        List<Directive> directives = new ArrayList<>();
        for (Path file : files) {
            directives.addAll(parse(file));
        }
        return new SystemdUnit(List.copyOf(files), List.copyOf(directives));
    }

    /** Returns each assignment of a key, also the empty ones. */
    List<Directive> all(String key) {
        return directives.stream().filter(each -> each.key().equals(key)).toList();
    }

    /**
     * Returns the assignments that are in effect for a key that takes a list. An empty assignment removes those before
     * it.
     */
    List<Directive> list(String key) {
        List<Directive> effective = new ArrayList<>();
        for (Directive directive : all(key)) {
            if (directive.value().isEmpty()) {
                effective.clear();
            } else {
                effective.add(directive);
            }
        }
        return effective;
    }

    /** Returns the assignment that is in effect for a key that takes a single value. */
    Optional<Directive> last(String key) {
        return list(key).stream().reduce((earlier, later) -> later);
    }

    private static void addDropIns(Path directory, Map<String, Path> dropIns) throws IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*.conf")) {
                files.forEach(file -> dropIns.putIfAbsent(String.valueOf(file.getFileName()), file));
            }
        }
    }

    private static List<Directive> parse(Path file) throws IOException {
        String text = COMMENT.matcher(readText(file)).replaceAll("");
        List<Directive> directives = new ArrayList<>();
        String section = "";
        for (String line : CONTINUATION.matcher(text).replaceAll(" ").lines().toList()) {
            String[] sides = line.split("=", 2);
            if (line.strip().startsWith("[")) {
                section = line.strip();
            } else if (section.equals("[Service]") && sides.length == 2) {
                directives.add(new Directive(file, sides[0].strip(), withSpecifiers(sides[1].strip())));
            }
        }
        return directives;
    }

    private static String withSpecifiers(String value) {
        return SPECIFIER
                .matcher(value)
                .replaceAll(found -> Matcher.quoteReplacement(SPECIFIERS.getOrDefault(found.group(), found.group())));
    }

    /** Reads a systemd unit file or an environment file, of up to 1 MiB. */
    static String readText(Path file) throws IOException {
        int most = 1 << 20;
        if (Files.size(file) > most) {
            throw new IOException(file + " has " + Files.size(file) + " bytes (expected: at most " + most + ")");
        }
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\ufeff", "");
    }
}
