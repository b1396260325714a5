// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import dev.muster.cli.context.CliException;
import dev.muster.config.FileProblem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * What the files in a jar of Spring Boot say about the application. Immutable.
 *
 * @param libraries the names of the jars in it
 */
record SpringBootJar(List<String> libraries, SpringProperties properties) {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_SETTINGS_FILES = 64;
    private static final Pattern LIBRARY = Pattern.compile("(?:BOOT|WEB)-INF/lib(?:-provided)?/([^/]+\\.jar)");
    private static final Pattern SETTINGS =
            Pattern.compile("(?:BOOT|WEB)-INF/classes/(?:config/)?application(-[^/]+)?\\.(properties|ya?ml)");

    private static final Pattern IMPORT = Pattern.compile("classpath:/?([^,\\s]+\\.(?:properties|ya?ml))");

    /** A file with properties. */
    private record Source(ZipEntry entry, boolean isOfProfile) {}

    /** Reads a Spring Boot jar. Returns empty for another executable jar, and throws a {@link CliException} for any other file. */
    static Optional<SpringBootJar> read(Path file) {
        if (!Files.isRegularFile(file)) {
            throw CliException.invalid(file + ": no such file", "the jar of an application");
        }
        try (ZipFile zip = new ZipFile(file.toFile())) {
            ZipEntry entry = zip.getEntry(JarFile.MANIFEST_NAME);
            Attributes main = entry == null
                    ? new Attributes()
                    : new Manifest(new ByteArrayInputStream(content(zip, entry))).getMainAttributes();
            if (main.getValue(Attributes.Name.MAIN_CLASS) == null) {
                throw CliException.invalid(
                        file + ": has no Main-Class",
                        "a jar for java -jar; with Spring Boot, that of spring-boot:repackage or bootJar");
            }
            return main.getValue("Start-Class") == null
                    ? Optional.empty()
                    : Optional.of(new SpringBootJar(libraries(zip), properties(zip)));
        } catch (ZipException | IllegalArgumentException e) {
            throw CliException.invalid(file + ": " + e.getMessage(), "a complete jar");
        } catch (IOException e) {
            throw CliException.invalid(file + ": " + FileProblem.reason(e), "a jar that can be read");
        }
    }

    SpringBootJar withArguments(List<String> arguments) {
        return new SpringBootJar(libraries, properties.withArguments(arguments));
    }

    /** Whether it has a library, given as regular expressions for the name and the beginning of the version. */
    boolean has(String artifact, String version) {
        return libraries.stream()
                .anyMatch(Pattern.compile("(?:" + artifact + ")-(?:" + version + ").*")
                        .asMatchPredicate());
    }

    boolean has(String artifact) {
        return has(artifact, "\\d");
    }

    private static List<String> libraries(ZipFile zip) {
        return zip.stream()
                .map(entry -> LIBRARY.matcher(entry.getName()))
                .filter(Matcher::matches)
                .map(name -> name.group(1))
                .toList();
    }

    /** Reads the usual files, and those on the class path that they import. */
    private static SpringProperties properties(ZipFile zip) throws IOException {
        Deque<Source> pending = new ArrayDeque<>();
        for (ZipEntry entry : zip.stream().toList()) {
            Matcher name = SETTINGS.matcher(entry.getName());
            if (name.matches()) {
                pending.add(new Source(entry, name.group(1) != null));
            }
        }
        SpringProperties properties = SpringProperties.NONE;
        for (int files = 1; !pending.isEmpty(); files++) {
            if (files > MAX_SETTINGS_FILES) {
                return properties.incomplete();
            }
            Source source = pending.remove();
            byte[] content = content(zip, source.entry());
            int known = properties.entries().size();
            properties = content.length > MAX_FILE_BYTES
                    ? properties.incomplete()
                    : properties.withFile(
                            new String(content, StandardCharsets.UTF_8),
                            !source.entry().getName().endsWith(".properties"),
                            source.isOfProfile());
            properties.entries().stream()
                    .skip(known)
                    .filter(entry -> entry.key().equals("spring.config.import"))
                    .forEach(entry -> pending.addAll(imports(zip, entry)));
        }
        return properties;
    }

    private static List<Source> imports(ZipFile zip, SpringProperties.Entry property) {
        return IMPORT.matcher(property.value())
                .results()
                .flatMap(file ->
                        Stream.of("BOOT", "WEB").map(kind -> zip.getEntry(kind + "-INF/classes/" + file.group(1))))
                .filter(Objects::nonNull)
                .map(entry -> new Source(entry, property.isOfProfile()))
                .toList();
    }

    private static byte[] content(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream bytes = zip.getInputStream(entry)) {
            return bytes.readNBytes(MAX_FILE_BYTES + 1);
        }
    }
}
