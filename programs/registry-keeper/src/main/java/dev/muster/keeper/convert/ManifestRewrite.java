// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlTree;
import dev.muster.files.DurableFile;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The manifest of a node or backup unit, rewritten for a host with separate users. Immutable.
 *
 * @param result the unit with the rewritten manifest; the same as {@code unit} if nothing has to change
 */
record ManifestRewrite(UnitToConvert unit, UnitToConvert result) {
    private static final String ENVIRONMENT = "environment";
    private static final String TOKEN_FILE = "MUSTER_TOKEN_FILE";
    private static final int MAX_BYTES = 64 * 1024;

    /**
     * Computes the new text, and parses it again.
     *
     * @param keepsCredentials whether a backup unit keeps its present credentials, as it does in a cluster without certificates
     * @throws IOException with the reason why the manifest cannot be rewritten
     */
    static ManifestRewrite of(UnitToConvert unit, Layout layout, boolean keepsCredentials) throws IOException {
        Manifest manifest = unit.manifest();
        Map<String, String> environment = new LinkedHashMap<>(manifest.environment());
        YamlEditor editor = new YamlEditor(manifest.source().text());
        try {
            if (unit.isBackup() && !keepsCredentials) {
                replaceCredentials(unit, layout, editor, environment);
            }
            if (!unit.isAdapted()) {
                editor.set("user", unit.newUser().orElseThrow());
            }
        } catch (IllegalArgumentException | UnreadableFileException e) {
            throw unusual(unit, e);
        }
        String text = editor.text();
        if (text.equals(manifest.source().text())) {
            return new ManifestRewrite(unit, unit);
        }
        Optional<String> control = ResolvedPath.withContent(unit.file()).controlByOthers();
        if (control.isPresent()) {
            throw new IOException(control.get() + " (expected: a path that only root can change); use chown and chmod");
        }
        Manifest.Source source = new Manifest.Source(
                manifest.source().host(), text, manifest.source().copy());
        Optional<Manifest> parsed = RunningManifest.stored(manifest.unit(), source, Optional.empty())
                .filter(result -> result.launch().user().equals(unit.newUser()))
                .filter(result -> result.environment().equals(environment));
        if (parsed.isEmpty()
                || text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES
                || !otherKeys(text).equals(otherKeys(manifest.source().text()))) {
            throw unusual(unit, new IllegalArgumentException("the result is not the intended one"));
        }
        return new ManifestRewrite(unit, UnitToConvert.of(parsed.get(), layout));
    }

    static Path formerFile(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + ".old");
    }

    private static void replaceCredentials(
            UnitToConvert unit, Layout layout, YamlEditor editor, Map<String, String> environment) throws IOException {
        MusterCall call = unit.call();
        for (String option : List.of("--cacert", "--cert", "--key", "--token-file")) {
            if (call.options().containsKey(option)) {
                throw new IOException("argv has " + option + " (expected: credentials in variables, such as MUSTER_KEY"
                        + " and " + TOKEN_FILE + "); move them to 'environment', and run 'muster keeper apply'");
            }
        }
        if (!call.variables().getOrDefault("MUSTER_TOKEN", "").isEmpty()) {
            throw new IOException("it has a token in MUSTER_TOKEN (expected: a file in " + TOKEN_FILE + ", so that the"
                    + " token can be revoked); move the token to a file, and run 'muster keeper apply'");
        }
        Map<String, String> wanted = new LinkedHashMap<>();
        wanted.put("MUSTER_KEY", layout.backupKey().toString());
        wanted.put("MUSTER_CERT", layout.tls().resolve("backup.pem").toString());
        wanted.put("MUSTER_CACERT", layout.authorities().toString());
        // Set the variable to an empty value, because only that overrides its value in an environment file.
        boolean hasFiles = !unit.manifest().launch().environmentFiles().isEmpty();
        if (hasFiles && call.file("token-file").isPresent()) {
            wanted.put(TOKEN_FILE, "");
        }
        for (Map.Entry<String, String> variable : wanted.entrySet()) {
            if (!variable.getValue().equals(environment.put(variable.getKey(), variable.getValue()))) {
                editor.set(ENVIRONMENT, variable.getKey(), variable.getValue());
            }
        }
        if (!hasFiles && environment.remove(TOKEN_FILE) != null) {
            editor.remove(ENVIRONMENT, TOKEN_FILE);
        }
    }

    private static Map<Object, Object> otherKeys(String text) throws UnreadableFileException {
        Map<Object, Object> keys = new HashMap<>((Map<?, ?>) YamlTree.read(text));
        keys.keySet().removeAll(List.of("user", ENVIRONMENT));
        return keys;
    }

    private static IOException unusual(UnitToConvert unit, Exception cause) {
        return new IOException(
                "its YAML is unusual (expected: 'user' and 'environment' with plain values, without anchors); simplify "
                        + unit.file().getFileName() + ", and run 'muster keeper apply'",
                cause);
    }

    /** Saves the former file, and then replaces the manifest. Each step is atomic and durable. */
    void write() throws IOException {
        String text = result.manifest().source().text();
        if (text.equals(unit.manifest().source().text())) {
            return;
        }
        Path real = unit.file().toRealPath();
        PosixFileAttributes attributes = Files.readAttributes(real, PosixFileAttributes.class);
        replace(formerFile(unit.file()), Files.readAllBytes(real), attributes);
        replace(real, text.getBytes(StandardCharsets.UTF_8), attributes);
    }

    /** Replaces a file atomically. Sets its group and mode explicitly, so that the umask does not change the mode. */
    private static void replace(Path file, byte[] content, PosixFileAttributes attributes) throws IOException {
        Path draft = file.resolveSibling("." + file.getFileName() + ".adapted");
        DurableFile.replace(draft, content, DurableFile.OWNER_ONLY);
        PosixFileAttributeView view = Files.getFileAttributeView(draft, PosixFileAttributeView.class);
        view.setGroup(attributes.group());
        view.setPermissions(attributes.permissions());
        DurableFile.move(draft, file);
    }
}
