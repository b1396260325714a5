// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls.authority;

import dev.muster.tls.CertificateNames;
import dev.muster.tls.PemFile;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder with a certificate authority and the certificates that it has issued: {@code ca.pem} and {@code ca-key.pem},
 * and {@code NAME.pem} and {@code NAME-key.pem} for each owner. Only the owner of the folder can read them. Confined to
 * one thread.
 */
public final class TlsFolder {
    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);
    private static final String AUTHORITY = "ca";

    private static final String SUFFIX = ".pem";
    private static final String KEY_SUFFIX = "-key.pem";
    /**
     * The file with the authorities that {@link #replaceAuthority} has replaced. No issued certificate can have this
     * file name.
     */
    private static final String FORMER = "ca.pem.old";

    private final Path folder;
    private final CertificateIssuer issuer = new CertificateIssuer();

    /** Creates an object for this path without accessing the disk. {@link #create} creates the folder. */
    public TlsFolder(Path folder) {
        this.folder = folder;
    }

    /**
     * Returns whether a certificate cannot have this name, because its file would collide with the authority's certificate or with a key
     * file.
     */
    public static boolean isReserved(String name) {
        return name.equals(AUTHORITY) || (name + SUFFIX).endsWith(KEY_SUFFIX);
    }

    /**
     * Creates the folder, a certificate authority, and a certificate for each subject.
     *
     * @throws FileAlreadyExistsException if one of the files exists; then nothing has been changed
     */
    public void create(List<Subject> subjects, Instant now, Duration validity) throws IOException {
        requireAbsent(AUTHORITY);
        requireAbsent(subjects);
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        write(AUTHORITY, issuer.authority(CertificateNames.OWN_AUTHORITY, now, AUTHORITY_VALIDITY));
        issue(subjects, now, validity);
    }

    /**
     * Issues certificates for further subjects.
     *
     * @throws FileAlreadyExistsException if one of them has a certificate; then nothing has been changed
     */
    public void add(List<Subject> subjects, Instant now, Duration validity) throws IOException {
        requireAbsent(subjects);
        issue(subjects, now, validity);
    }

    /**
     * Returns the certificate with this name; empty if {@link #add} can issue it.
     *
     * @throws FileAlreadyExistsException if only one of its two files exists
     * @throws IOException if no authority of the folder has signed it, or if it is missing and the authority cannot sign
     */
    public Optional<IssuedCertificate> find(String name) throws IOException {
        Path file = file(name, SUFFIX);
        if (!Files.exists(file) || !Files.exists(file(name, KEY_SUFFIX))) {
            requireAbsent(name);
            var unused = authority();
            return Optional.empty();
        }
        X509Certificate certificate = PemFile.readCertificates(file).get(0);
        if (PemFile.readCertificates(file(AUTHORITY, SUFFIX)).stream()
                .noneMatch(authority -> isSignedBy(authority, certificate))) {
            throw new IOException(file + ": signed by another authority (expected: one in " + file(AUTHORITY, SUFFIX)
                    + "); move the file and its key aside");
        }
        return Optional.of(IssuedCertificate.of(file, certificate));
    }

    /** Returns the files that the owner of a certificate needs. */
    public TlsFiles filesOf(String name) {
        return TlsFiles.of(file(AUTHORITY, SUFFIX), file(name, SUFFIX), file(name, KEY_SUFFIX));
    }

    /** Replaces all certificates that this authority has issued, and their keys. */
    public void renew(Instant now, Duration validity) throws IOException {
        issue(subjectsOf(List.of(authority().certificate())), now, validity);
    }

    /**
     * Creates another authority, which signs from now on, and issues all certificates of the former one again. The former
     * authority stays trusted until {@link #dropFormerAuthority}. Completes an interrupted call; changes nothing after a
     * complete one.
     */
    public void replaceAuthority(Instant now, Duration validity) throws IOException {
        List<X509Certificate> trusted = PemFile.readCertificates(file(AUTHORITY, SUFFIX));
        List<X509Certificate> former = new ArrayList<>(former());
        if (former.contains(trusted.get(0)) || Collections.disjoint(former, trusted)) {
            if (!former.contains(trusted.get(0))) {
                former.add(trusted.get(0));
                PemFile.write(folder.resolve(FORMER), former);
            }
            KeyedCertificate next = issuer.authority(CertificateNames.OWN_AUTHORITY, now, AUTHORITY_VALIDITY);
            PemFile.write(file(AUTHORITY, KEY_SUFFIX), next.key());
            PemFile.write(
                    file(AUTHORITY, SUFFIX),
                    Stream.concat(Stream.of(next.certificate()), trusted.stream())
                            .toList());
        }
        issue(subjectsOf(former), now, validity);
    }

    /**
     * Stops trusting the authorities that {@link #replaceAuthority} has replaced.
     *
     * @throws IOException if no other authority has taken their place; then nothing has been changed
     */
    public void dropFormerAuthority() throws IOException {
        Path file = file(AUTHORITY, SUFFIX);
        List<X509Certificate> trusted = PemFile.readCertificates(file);
        List<X509Certificate> former = former();
        if (former.isEmpty() || former.contains(trusted.get(0))) {
            throw new IOException(
                    file + ": the authority has not been replaced, and nothing was changed (expected: after"
                            + " 'muster tls renew --authority')");
        }
        PemFile.write(
                file,
                trusted.stream()
                        .filter(authority -> !former.contains(authority))
                        .toList());
    }

    private List<X509Certificate> former() throws IOException {
        Path file = folder.resolve(FORMER);
        return Files.exists(file) ? PemFile.readCertificates(file) : List.of();
    }

    /** Returns the owners of the certificates in the folder that one of these authorities has signed. */
    private List<Subject> subjectsOf(List<X509Certificate> authorities) throws IOException {
        List<Subject> subjects = new ArrayList<>();
        for (Path file : issuedFiles()) {
            X509Certificate certificate = PemFile.readCertificates(file).get(0);
            Subject subject = IssuedCertificate.of(file, certificate).subject();
            if (file.equals(file(subject.name(), SUFFIX))
                    && authorities.stream().anyMatch(authority -> isSignedBy(authority, certificate))) {
                subjects.add(subject);
            }
        }
        return subjects;
    }

    /** Returns the certificates in the folder: that of the authority first, then the others by name. */
    public List<IssuedCertificate> list() throws IOException {
        List<IssuedCertificate> all = new ArrayList<>();
        Path authority = file(AUTHORITY, SUFFIX);
        for (X509Certificate certificate : PemFile.readCertificates(authority)) {
            all.add(IssuedCertificate.of(authority, certificate));
        }
        for (Path file : issuedFiles()) {
            all.add(IssuedCertificate.of(file, PemFile.readCertificates(file).get(0)));
        }
        return all;
    }

    /** Returns the files {@code NAME.pem} that have a private key, without that of the authority. */
    private List<Path> issuedFiles() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(KEY_SUFFIX))
                    .map(name -> name.substring(0, name.length() - KEY_SUFFIX.length()))
                    .filter(name -> !name.equals(AUTHORITY) && Files.exists(file(name, SUFFIX)))
                    .sorted()
                    .map(name -> file(name, SUFFIX))
                    .toList();
        }
    }

    private void requireAbsent(List<Subject> subjects) throws IOException {
        for (Subject subject : subjects) {
            requireAbsent(subject.name());
        }
    }

    private void requireAbsent(String name) throws IOException {
        for (String suffix : List.of(SUFFIX, KEY_SUFFIX)) {
            if (Files.exists(file(name, suffix))) {
                throw new FileAlreadyExistsException(file(name, suffix).toString());
            }
        }
    }

    private void issue(List<Subject> subjects, Instant now, Duration validity) throws IOException {
        KeyedCertificate authority = authority();
        for (Subject subject : subjects) {
            write(subject.name(), issuer.issue(authority, subject, now, validity));
        }
    }

    private void write(String name, KeyedCertificate credential) throws IOException {
        PemFile.write(file(name, KEY_SUFFIX), credential.key());
        PemFile.write(file(name, SUFFIX), credential.certificate());
    }

    /** Returns the authority that signs: the first one in its file. Further ones in the file are only trusted. */
    private KeyedCertificate authority() throws IOException {
        Path file = file(AUTHORITY, SUFFIX);
        X509Certificate certificate = PemFile.readCertificates(file).get(0);
        try {
            certificate.checkValidity();
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": has expired; create another one with 'muster tls renew --authority'", e);
        }
        return new KeyedCertificate(certificate, PemFile.readKey(file(AUTHORITY, KEY_SUFFIX), certificate));
    }

    private static boolean isSignedBy(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private Path file(String name, String suffix) {
        return folder.resolve(name + suffix);
    }
}
