// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operator's TLS directory, which holds the CA and all certificates, as it was before the command. Immutable.
 *
 * @param files the names of its files
 * @param trusted the certificates in {@code ca.pem}, in Base64
 * @param replaced those that {@code renew --authority} has replaced
 * @param nodes the names and addresses in the certificate of each node
 */
record TlsDirectorySnapshot(
        String path, Set<String> files, List<String> trusted, List<String> replaced, Map<String, List<String>> nodes) {
    static final String OPERATOR = "operator";
    static final String KEEPER = "keeper";

    private static final String KEY = "-key.pem";
    private static final Set<Integer> DNS_NAME_OR_ADDRESS = Set.of(2, 7);
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]*:[0-9a-fA-F:.]+");

    static TlsDirectorySnapshot of(Facts facts) {
        Map<String, List<String>> nodes = new TreeMap<>();
        for (String certificate : facts.all("certificate")) {
            int space = certificate.lastIndexOf(' ');
            List<String> hosts = hostsIn(certificate.substring(space + 1));
            if (space > 0 && !hosts.isEmpty()) {
                nodes.putIfAbsent(certificate.substring(0, space), hosts);
            }
        }
        return new TlsDirectorySnapshot(
                facts.text("path"),
                new TreeSet<>(facts.all("file")),
                facts.all("trusted"),
                facts.all("replaced"),
                nodes);
    }

    /**
     * Returns the DNS names and addresses in a certificate; only node certificates have any. Returns none for a damaged file, which the
     * command that uses it reports.
     */
    private static List<String> hostsIn(String base64) {
        try {
            Optional<X509Certificate> certificate = decode(base64);
            if (certificate.isEmpty()) {
                return List.of();
            }
            Collection<List<?>> names = certificate.get().getSubjectAlternativeNames();
            return Stream.ofNullable(names)
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0) instanceof Integer kind && DNS_NAME_OR_ADDRESS.contains(kind))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateException e) {
            return List.of();
        }
    }

    /** Decodes a Base64 certificate. Returns empty if it is damaged. */
    static Optional<X509Certificate> decode(String base64) {
        try {
            return Optional.of((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getDecoder().decode(base64))));
        } catch (CertificateException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    boolean hasCertificate(String name) {
        return files.contains(name + ".pem");
    }

    /** Whether {@code deploy} has given this host the certificate of a service. */
    boolean hasDeployed(String service, Host host) {
        return hasCertificate(service) && files.contains(service + "@" + host.name() + ".deployed");
    }

    /** Whether a certificate with this name is that of a service of {@code deploy}, and not that of a person or another program. */
    boolean isOfService(String name) {
        return files.contains(name + ".service");
    }

    /** The hosts to which {@code deploy} has brought a service. */
    List<String> hostsOf(String service) {
        return files.stream()
                .filter(file -> file.startsWith(service + "@") && file.endsWith(".deployed"))
                .map(file -> file.substring(service.length() + 1, file.lastIndexOf('.')))
                .toList();
    }

    /** Returns the names of the marker files that record deployments to this host. */
    List<String> notesAbout(String host) {
        return files.stream()
                .filter(file -> file.endsWith("@" + host + ".deployed"))
                .toList();
    }

    /** Whether a deployment with this directory has given secrets to the service. */
    boolean hasNotedSecrets(String service) {
        return files.contains(secretsNote(service));
    }

    /**
     * Returns the name of the empty marker file which records that a service has secrets. The secrets themselves are
     * only on the hosts.
     */
    static String secretsNote(String service) {
        return service + ".has-secrets";
    }

    boolean canIssue() {
        return files.contains("ca" + KEY);
    }

    /** Whether {@code renew --authority} has run, and {@code renew --drop-old} has not. */
    boolean isReplacing() {
        return !Collections.disjoint(replaced, trusted);
    }

    /** Whether a host trusts an authority of this folder, or one that has been replaced. */
    boolean isKnownTo(Host host) {
        return host.authorities().stream().anyMatch(each -> trusted.contains(each) || replaced.contains(each));
    }

    /**
     * Returns the name of the certificate with which {@code hosts.sh} uses the cluster: {@code operator} if the
     * directory has its key, otherwise the first name with a key other than the CA, presumably that of the person who
     * owns the directory.
     */
    Optional<String> credential() {
        return files.stream()
                .filter(file -> file.endsWith(KEY) && !file.equals("ca" + KEY))
                .map(file -> file.substring(0, file.length() - KEY.length()))
                .min(Comparator.comparing((String name) -> !name.equals(OPERATOR))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Whether the certificate of a node contains this name or address. */
    boolean certifies(String node, String place) {
        return nodes.getOrDefault(node, List.of()).stream()
                .anyMatch(each -> canonical(each).equals(canonical(place)));
    }

    boolean certifies(String node, Host host) {
        return certifies(node, host.name()) || certifies(node, host.address());
    }

    /** Normalizes an IPv6 address, which has several spellings. Does no DNS lookup. */
    private static String canonical(String place) {
        try {
            return IPV6.matcher(place).matches()
                    ? InetAddress.getByName("[" + place + "]").getHostAddress()
                    : place;
        } catch (UnknownHostException e) {
            return place;
        }
    }
}
