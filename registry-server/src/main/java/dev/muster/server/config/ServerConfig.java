// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.config.HostPort;
import dev.muster.config.node.ConfiguredMember;
import dev.muster.config.node.Ports;
import dev.muster.config.node.Preset;
import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The complete and validated configuration of a node. Only {@link ServerConfigLoader} creates it. Immutable.
 *
 * @param node the name of this node, one of {@code peers}
 * @param data the absolute path of the data folder, which contains all durable data of the node
 * @param temporary whether {@code data} is deleted when the node stops, as in development mode
 * @param listen the address of the client port; the Raft and HTTP ports listen on the same host
 * @param advertise the host at which other nodes reach this node
 * @param cluster the cluster name, equal on all nodes
 * @param peers the initial members of the cluster, this node included, ordered by name
 * @param bootstrap whether this node may take part in founding an empty cluster
 * @param standby the client ports of the nodes of the standby site; empty if there is none
 * @param insecure whether the operator allows unencrypted connections from other machines
 * @param tls how connections are encrypted
 * @param http the HTTP port
 * @param bridges which clients of other registries the node serves
 * @param requestsPerSecond how many calls and writes the node accepts from one caller in a second
 * @param preset the preset that supplies the default timeouts
 * @param electionTimeout a follower starts an election after this time to twice this time without contact to a leader
 * @param snapshots the conditions for writing a snapshot
 * @param log the files of the Raft log
 * @param diskReserve the number of bytes to keep free on the disk of the data folder
 * @param events the retention of the event log
 * @param expiry the expiry budget of a new cluster; has no effect on an existing one
 * @param crashGrace the time in which a client has to return after it has closed its connection; zero without crash detection
 * @param lockPause the time after a restore in which no lock is granted
 */
public record ServerConfig(
        String node,
        Path data,
        boolean temporary,
        HostPort listen,
        String advertise,
        String cluster,
        List<ConfiguredMember> peers,
        boolean bootstrap,
        List<HostPort> standby,
        boolean insecure,
        Tls tls,
        Http http,
        Bridges bridges,
        int requestsPerSecond,
        Preset preset,
        Duration electionTimeout,
        Snapshots snapshots,
        LogFiles log,
        long diskReserve,
        Events events,
        Expiry expiry,
        Duration crashGrace,
        Duration lockPause) {

    /** Copies the lists. */
    public ServerConfig {
        peers = List.copyOf(peers);
        standby = List.copyOf(standby);
    }

    /** The longest time without contact to a leader before an election starts: twice {@link #electionTimeout}. */
    public Duration electionTimeoutMax() {
        return electionTimeout.plus(electionTimeout);
    }

    /** The address on which the Raft port listens. */
    public HostPort listenRaft() {
        return listen.plus(Ports.RAFT_OFFSET);
    }

    /** The address on which the HTTP port listens. */
    public HostPort listenHttp() {
        return listen.plus(Ports.HTTP_OFFSET);
    }

    /** The address on which the DNS port listens. */
    public HostPort listenDns() {
        return bridges.dnsListen().orElseGet(() -> listen.plus(Ports.DNS_OFFSET));
    }

    /**
     * How connections are encrypted.
     *
     * @param mode which connections the node accepts and opens
     * @param files the certificates; present unless the mode is {@link TlsMode#OFF}
     * @param engine the implementation at the ports for clients
     */
    public record Tls(TlsMode mode, Optional<TlsFiles> files, TlsEngine engine) {
        /** Plaintext only. */
        public static final Tls OFF = new Tls(TlsMode.OFF, Optional.empty());

        /** Uses the default engine. */
        public Tls(TlsMode mode, Optional<TlsFiles> files) {
            this(mode, files, TlsEngine.AUTO);
        }
    }

    /**
     * The HTTP port.
     *
     * @param enabled whether the node opens it
     * @param hosts further host names under which clients reach it without TLS
     * @param monitoring the address of a further port without TLS, only for monitoring systems
     */
    public record Http(boolean enabled, List<String> hosts, Optional<HostPort> monitoring) {
        /** Copies the list. */
        public Http {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * Whether the node serves clients of Eureka, programs that read from Consul, DNS, and clients of xDS.
     *
     * @param consulDatacenter the name of the data center for clients of Consul, by HTTP and DNS; in lower case
     * @param consulRegistration whether clients of Consul may also register themselves
     * @param dnsListen the address of the DNS port; empty if it follows from that of the client port
     * @param dnsZones the further zones of DNS, which have the names of Consul; in lower case
     * @param xdsAnonymous whether clients of xDS need no certificate in mode {@link TlsMode#REQUIRE}; false without {@code xds}
     */
    public record Bridges(
            boolean eureka,
            boolean consul,
            String consulDatacenter,
            boolean consulRegistration,
            boolean dns,
            Optional<HostPort> dnsListen,
            List<String> dnsZones,
            boolean xds,
            boolean xdsAnonymous) {
        /** Copies the list. */
        public Bridges {
            dnsZones = List.copyOf(dnsZones);
        }
    }

    /**
     * The conditions for writing a snapshot. One of them is sufficient. All count from the last snapshot.
     *
     * @param entries the number of applied log entries
     * @param bytes the size of the applied log entries
     * @param interval the time, if any entry was applied
     */
    public record Snapshots(int entries, long bytes, Duration interval) {}

    /**
     * The files of the Raft log.
     *
     * @param segmentBytes the size at which the node starts a new log file
     * @param keepBytes the amount of log to keep below the older snapshot. With it, a node that was disconnected for a
     *     short time catches up from the log and needs no snapshot installation.
     */
    public record LogFiles(long segmentBytes, long keepBytes) {}

    /**
     * The retention of the event log in files. The node deletes old events as soon as one of these limits is exceeded.
     *
     * @param age the maximum age of an event, by the clock of the registry
     * @param count the maximum number of events
     * @param bytes the maximum size of the files
     */
    public record Events(Duration age, int count, long bytes) {}

    /**
     * The expiry budget of a new cluster. It limits how many instances of a service can expire at once.
     *
     * @param budgetPercent the share of a service's instances that may expire in one window; further ones are held
     * @param minInstances the budget does not apply to services with fewer leased instances
     * @param window the duration of a window
     * @param hold the time for which a held instance stays listed before it expires
     */
    public record Expiry(int budgetPercent, int minInstances, Duration window, Duration hold) {}
}
