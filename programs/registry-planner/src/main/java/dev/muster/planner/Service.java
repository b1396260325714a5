// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.FileProblem;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlDocument;
import dev.muster.host.layout.HostFile;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a command line says about a service. Immutable.
 *
 * @param manifest the text of the operator's file
 * @param file the name of the artifact; empty for a directory
 * @param checksum that of the artifact
 * @param kibibytes the size of the artifact
 * @param target the release of {@code --to}
 */
record Service(
        String name,
        String manifest,
        String file,
        String checksum,
        long kibibytes,
        List<String> keyspaces,
        Optional<String> target) {
    /** The ids that {@link #release} returns. */
    static final Pattern RELEASE = Pattern.compile("[0-9a-f]{12}");

    /** A name that suits a unit, a principal and the files of a certificate. */
    static final Pattern NAME = Pattern.compile(
            "(?!(?:ca|operator|anonymous|keeper|backup)$|keeper\\.|backup\\.|.*(?:-key$|\\.\\.))[a-z0-9](?:[a-z0-9._-]{0,53}[a-z0-9])?");

    /** A jar in the working directory, and its name without the version. */
    private static final Pattern JAR = Pattern.compile("([\\w.+-]+?)(?:-\\d[\\w.+-]*)?\\.[jw]ar");

    private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    private static final int MAX_USER_CHARS = 32;

    static Service of(Facts facts) {
        return new Service(
                facts.text("service"),
                new String(Base64.getDecoder().decode(facts.text("manifest")), StandardCharsets.UTF_8),
                facts.text("file"),
                facts.text("checksum"),
                facts.find("size").map(Long::parseLong).orElse(0L),
                facts.words("keyspaces"),
                facts.find("to"));
    }

    void validate(PlanBuilder plan) {
        if (!NAME.matcher(name).matches()) {
            plan.problem(
                    "the name of the service: " + name + " (expected: 1 to 55 of a-z, 0-9, '.', '_' and '-', with a"
                            + " letter or digit at both ends; not ca, operator, anonymous, keeper, backup or *-key); its manifest"
                            + " has the name NAME.yaml");
        }
        try {
            YamlDocument document = YamlDocument.parse(manifest);
            Stream.of("user", "release")
                    .filter(document::has)
                    .forEach(key -> plan.problem(name + ".yaml has the key " + key
                            + " (expected: a manifest without it, because muster deploy sets it); remove it"));
            jars(document).stream()
                    .filter(jar -> !file.isEmpty() && !file.equals(jar.name()) && !isVersionOf(jar))
                    .findFirst()
                    .ifPresent(jar -> plan.problem(name + ".yaml starts " + jar.name() + ", but the file is " + file
                            + " (expected: that name, with any version); rename the file, or correct the manifest"));
        } catch (UnreadableFileException e) {
            plan.problem(name + ": its manifest is invalid: " + name + ".yaml:" + e.line() + ": " + e.getMessage());
        }
    }

    /** An argument that follows {@code -jar} in a list of the manifest. */
    private record Jar(String key, int index, String name) {}

    private static List<Jar> jars(YamlDocument document) {
        List<Jar> jars = new ArrayList<>();
        for (String key : document.names()) {
            List<String> words = document.values(key);
            IntStream.range(1, words.size())
                    .filter(i -> words.get(i - 1).equals("-jar")
                            && JAR.matcher(words.get(i)).matches())
                    .forEach(i -> jars.add(new Jar(key, i, words.get(i))));
        }
        return jars;
    }

    private boolean isVersionOf(Jar jar) {
        String stem = JAR.matcher(jar.name()).replaceFirst("$1");
        return file.matches(Pattern.quote(stem) + "(?:-\\d[\\w.+-]*)?\\.[jw]ar");
    }

    /** Returns the namespace in which the service registers; empty if the manifest names none. */
    String namespace() {
        String namespace = portableManifest().value("register.namespace");
        return NAMESPACE.matcher(namespace).matches() ? namespace : "";
    }

    /**
     * Returns the release id. It depends only on the artifact and the manifest, so that repeating an interrupted
     * command continues with the same release.
     */
    String release() {
        return digest(checksum + "\n" + portableManifest().text());
    }

    /** Returns the system user. */
    String user() {
        String user = "muster-" + name;
        if (user.length() <= MAX_USER_CHARS && !name.contains(".")) {
            return user;
        }
        String plain = user.replace('.', '_');
        String suffix = "-" + digest(name).substring(0, 6);
        return plain.substring(0, Math.min(plain.length(), MAX_USER_CHARS - suffix.length())) + suffix;
    }

    /** Returns the manifest for the hosts. */
    String installedManifest() {
        String added = """
                # hosts.sh deploy has added these lines. The next deployment replaces this file.
                user: %3$s
                folder: %4$s/%1$s/%2$s
                release: {id: "%2$s", environment-file: %5$s/%1$s/environment}
                """.formatted(name, release(), user(), HostFile.RELEASES.path(), HostFile.DEPLOYED.path());
        return FileProblem.unchecked(
                () -> portableManifest().with("user", added).text());
    }

    /**
     * Returns the manifest without its hosts and the local working directory, which mean nothing on a host, and with the actual name of the jar,
     * because build tools put the version into that name.
     */
    private YamlDocument portableManifest() {
        return FileProblem.unchecked(() -> {
            YamlDocument document =
                    YamlDocument.parse(manifest).with("folder", "").with("hosts", "");
            for (Jar jar : jars(document)) {
                if (isVersionOf(jar)) {
                    document = document.withValue(jar.key(), jar.index(), file);
                }
            }
            return document;
        });
    }

    private static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, 6);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }
}
