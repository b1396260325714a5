// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the command line of {@code deploy} or {@code rollback} says about a service. Immutable.
 *
 * @param manifest the bytes of the operator's file, one in each character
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

    private static final Pattern FOLDER_LINE = Pattern.compile("(?m)^folder *:.*\\R?");
    private static final Pattern OWN_KEY = Pattern.compile("(?m)^(user|release) *:");

    /** What precedes the jar in a list of YAML, a jar in the working directory, and its name without the version. */
    private static final Pattern JAR = Pattern.compile(
            "(?<![\\w-])(-jar[\"']?\\s*[,-]\\s*[\"']?)(([\\w.+-]+?)(?:-\\d[\\w.+-]*)?\\.[jw]ar)(?![\\w./])");

    private static final int MAX_USER_CHARS = 32;

    static Service of(Facts facts) {
        return new Service(
                facts.text("service"),
                new String(Base64.getDecoder().decode(facts.text("manifest")), StandardCharsets.ISO_8859_1),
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
        OWN_KEY.matcher(manifest)
                .results()
                .forEach(key -> plan.problem(name + ".yaml has the key " + key.group(1)
                        + " (expected: a manifest without it, because hosts.sh deploy sets it); remove it"));
        JAR.matcher(manifest)
                .results()
                .filter(jar -> !file.isEmpty() && !file.equals(jar.group(2)) && !isVersionOf(jar))
                .findFirst()
                .ifPresent(jar -> plan.problem(name + ".yaml starts " + jar.group(2) + ", but the file is " + file
                        + " (expected: that name, with any version); rename the file, or correct the manifest"));
    }

    private boolean isVersionOf(MatchResult jar) {
        return file.matches(Pattern.quote(jar.group(3)) + "(?:-\\d[\\w.+-]*)?\\.[jw]ar");
    }

    /** Returns an id that depends only on the artifact and the manifest, so that a repeated command continues its release. */
    String release() {
        return digest(checksum + "\n" + portableManifest());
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

    /** Returns the manifest for the hosts, in Base64. {@code on-host-releases.sh} has the same paths. */
    String installedManifest() {
        String own = portableManifest();
        String text = own + (own.endsWith("\n") ? "" : "\n") + """
                # hosts.sh deploy has added these lines. The next deployment replaces this file.
                user: %3$s
                folder: /opt/muster-releases/%1$s/%2$s
                release: {id: "%2$s", environment-file: /etc/muster/deployed/%1$s/environment}
                """.formatted(name, release(), user());
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The working directory on the operator's machine means nothing on a host. Build tools put the version into the name of a jar. */
    private String portableManifest() {
        return JAR.matcher(FOLDER_LINE.matcher(manifest).replaceAll(""))
                .replaceAll(jar -> Matcher.quoteReplacement(isVersionOf(jar) ? jar.group(1) + file : jar.group()));
    }

    private static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.ISO_8859_1));
            return HexFormat.of().formatHex(hash, 0, 6);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }
}
