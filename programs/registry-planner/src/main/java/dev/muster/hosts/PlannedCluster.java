// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.system.SystemNames;
import dev.muster.hosts.local.NodeFiles;
import dev.muster.hosts.local.PeerLine;
import dev.muster.hosts.local.PemFiles;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the description of the cluster that the first steps of a plan declare, so that later steps can use it. For one
 * thread.
 */
final class PlannedCluster {
    private static final String SHARED_KEEPER = "keeper";

    private final TlsDirectory tls;
    private final Map<String, Seat> seats = new LinkedHashMap<>();
    private final Map<String, Identity> identities = new HashMap<>();
    private List<String> peers = List.of();
    private List<String> settings = List.of();
    private List<String> manifestKeys = List.of();
    private Optional<String> credential = Optional.empty();

    /** The node of a host, and its client endpoint as {@code HOST:PORT}. */
    record Seat(String node, String endpoint) {
        String raftEndpoint() {
            return withPortOffset(1);
        }

        String httpEndpoint() {
            return withPortOffset(2);
        }

        private String withPortOffset(int offset) {
            int colon = endpoint.lastIndexOf(':');
            return endpoint.substring(0, colon + 1) + (Integer.parseInt(endpoint.substring(colon + 1)) + offset);
        }
    }

    /** The names of the certificates of a host's keeper, and then those of its backups and its notifier if it has them. */
    record Identity(List<String> certificates) {}

    PlannedCluster(TlsDirectory tls) {
        this.tls = tls;
    }

    void seat(String host, Seat seat) {
        seats.put(host, seat);
    }

    void identify(String host, Identity identity) {
        identities.put(host, identity);
    }

    /** Sets all members, each as {@code NODE=HOST:PORT NAME}. */
    void setPeers(List<String> members) {
        peers = members;
    }

    /** Sets the name of the certificate with which this program uses the cluster. */
    void setCredential(String name) {
        credential = Optional.of(name);
    }

    Seat seatOf(String host) {
        return Objects.requireNonNull(seats.get(host), () -> "the plan has no node on " + host);
    }

    /** Returns the hosts of the nodes that answer. */
    List<String> hosts() {
        return List.copyOf(seats.keySet());
    }

    /** Returns the client endpoints of the nodes whose hosts answer, separated by commas. */
    String endpoints() {
        return seats.values().stream().map(Seat::endpoint).collect(Collectors.joining(","));
    }

    /** Returns the names of all members, with commas between them. */
    String nodes() {
        return peers.stream().map(member -> member.split("=", 2)[0]).collect(Collectors.joining(","));
    }

    /**
     * Returns the name of the certificate with which this program uses the cluster; empty unless {@code hosts.sh} has
     * set up TLS.
     */
    Optional<String> credential() {
        return credential;
    }

    /** Returns the names of the certificates of all keepers, backups and notifiers. */
    List<String> clientCertificates() {
        Stream<String> own = identities.values().stream().flatMap(identity -> identity.certificates().stream());
        return identities.isEmpty()
                ? List.of(SHARED_KEEPER)
                : own.distinct().sorted().toList();
    }

    /** Sets the further lines for the settings of new nodes. */
    void setSettings(List<String> lines) {
        settings = lines;
    }

    /** Sets the further lines for the manifest of new nodes. */
    void setManifestKeys(List<String> lines) {
        manifestKeys = lines;
    }

    /**
     * Returns the intended configuration of the node on a host. It is sent only to hosts of nodes, because the manifest
     * can contain secrets.
     */
    NodeFiles.Plan planOf(String host) {
        return new NodeFiles.Plan(
                seatOf(host).node(),
                peers.stream()
                        .map(member -> PeerLine.parse(member).orElseThrow())
                        .toList(),
                settings,
                manifestKeys);
    }

    /** Reads the authorities, and the certificates of the keeper, the backups and the notifier of a host. */
    PemFiles clientCertificatesOf(String host) {
        return credential.isEmpty() ? PemFiles.NONE : clientFiles(host).read();
    }

    /** Reads the CA certificates, and the certificates and keys of a host's node, keeper, backups and notifier. */
    PemFiles certificatesOf(String host) {
        String node = seatOf(host).node();
        return credential.isEmpty()
                ? PemFiles.NONE
                : clientFiles(host).with(node, node).read();
    }

    private TlsDirectory.Selection clientFiles(String host) {
        List<String> names = identities
                .getOrDefault(host, new Identity(List.of(SHARED_KEEPER)))
                .certificates();
        TlsDirectory.Selection files = tls.select().withAuthorities().with(names.get(0), "keeper");
        names.stream()
                .skip(1)
                .forEach(name -> files.with(name, name.startsWith(SystemNames.NOTIFIER_ROLE) ? "notifier" : "backup"));
        return files;
    }

    /** Reads the operator's certificate and key for one request. Only the host of a node gets them. */
    PemFiles operatorFor(String host) {
        if (!seats.containsKey(host)) {
            throw new IllegalStateException(
                    "the plan would send the operator's key to " + host + " (expected: the host of a node)");
        }
        return credential
                .map(name -> tls.select()
                        .with(name, PemFiles.CERTIFICATE, PemFiles.KEY)
                        .read())
                .orElse(PemFiles.NONE);
    }
}
