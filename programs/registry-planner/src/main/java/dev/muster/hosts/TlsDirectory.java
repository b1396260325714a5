// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.files.Pem;
import dev.muster.hosts.local.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The operator's directory with the CA and all certificates. Immutable. */
record TlsDirectory(Path path) {
    private static final String AUTHORITY = "ca";
    private static final String KEY = "-key.pem";
    /** Returns the directory with its real path. It need not exist. */
    static TlsDirectory of(String name) throws IOException {
        Path absolute = Path.of(name).toAbsolutePath();
        Path existing = absolute;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        Path real = existing.toRealPath();
        return new TlsDirectory(
                existing.equals(absolute)
                        ? real
                        : real.resolve(absolute.subpath(existing.getNameCount(), absolute.getNameCount()))
                                .normalize());
    }

    /** Returns a file of this directory. Refuses a name that leads elsewhere, because names can come from hosts. */
    Path file(String name) {
        if (name.contains("/") || name.matches("\\.{0,2}")) {
            throw new CommandFailure(CommandFailure.FAILED, name + " (expected: the name of a file in " + path + ")");
        }
        return path.resolve(name);
    }

    Path certificate(String owner) {
        return file(owner + ".pem");
    }

    Path authorities() {
        return certificate(AUTHORITY);
    }

    /** The authorities that {@code renew --authority} has replaced. */
    Path formerAuthorities() {
        return file("ca.pem.old");
    }

    /**
     * Returns the key file of an owner, and refuses that of the CA. The comparison ignores case, because some file
     * systems do.
     */
    Path key(String owner) {
        if (owner.equalsIgnoreCase(AUTHORITY)) {
            throw new CommandFailure(
                    CommandFailure.FAILED,
                    "a host has the certificate name " + owner + " (expected: any other, because that is the CA)");
        }
        return file(owner + KEY);
    }

    /** Begins a selection of files for a host. */
    Selection select() {
        return new Selection(this);
    }

    /** Certificates and keys for one host. For one thread. */
    static final class Selection {
        private final TlsDirectory tls;
        private final Map<String, Path> files = new LinkedHashMap<>();

        private Selection(TlsDirectory tls) {
            this.tls = tls;
        }

        Selection withAuthorities() {
            files.put("ca.pem", tls.authorities());
            return this;
        }

        /** Adds the certificate and the key of an owner, as {@code NAME.pem} and {@code NAME-key.pem}. */
        Selection with(String owner, String name) {
            return with(owner, name + ".pem", name + KEY);
        }

        Selection with(String owner, String certificateName, String keyName) {
            files.put(keyName, tls.key(owner));
            // Refuses an owner that ends with "-key", because its certificate file would be the key file of another
            // owner, such as ca-key.pem.
            if (owner.toLowerCase(Locale.ROOT).endsWith("-key")) {
                throw new CommandFailure(
                        CommandFailure.FAILED,
                        "a host has the certificate name " + owner + " (expected: one that does not end with -key)");
            }
            files.put(certificateName, tls.certificate(owner));
            return this;
        }

        /**
         * Reads all selected files at once, so that an unreadable file fails the step before a host has received any of
         * them.
         */
        PemFiles read() {
            try {
                Map<String, String> contents = new LinkedHashMap<>();
                for (Map.Entry<String, Path> file : files.entrySet()) {
                    contents.put(file.getKey(), Files.readString(file.getValue()));
                }
                return new PemFiles(contents);
            } catch (IOException e) {
                throw new CommandFailure(
                        CommandFailure.FAILED, "the certificates in " + tls.path() + " cannot be read: " + e);
            }
        }
    }

    /** Returns what the planner needs to know of this directory. That contains no key. */
    List<String> facts() throws IOException {
        List<String> facts = new ArrayList<>(List.of("path " + path.toString().replace('\n', ' ')));
        if (!Files.exists(path)) {
            return facts;
        }
        if (!Files.isDirectory(path) || !Files.isReadable(path) || !Files.isExecutable(path)) {
            throw CommandFailure.refused("--tls: " + path + " (expected: a folder that this user can read)");
        }
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.filter(Files::exists).sorted().toList()) {
                describe(file, facts);
            }
        }
        return facts;
    }

    private void describe(Path file, List<String> facts) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (name.contains("\n")) {
            return;
        }
        facts.add("file " + name);
        if (file.equals(authorities())) {
            certificatesIn(file).forEach(certificate -> facts.add("trusted " + certificate));
        } else if (file.equals(formerAuthorities())) {
            certificatesIn(file).forEach(certificate -> facts.add("replaced " + certificate));
        } else if (name.endsWith(".pem")
                && !name.endsWith(KEY)
                && Files.isRegularFile(file)
                && Files.isReadable(file)) {
            facts.add("certificate " + name.substring(0, name.lastIndexOf('.')) + " "
                    + certificatesIn(file).findFirst().orElse(""));
        }
    }

    private static Stream<String> certificatesIn(Path file) throws IOException {
        return Pem.certificatesIn(Files.readString(file, StandardCharsets.ISO_8859_1)).stream();
    }
}
