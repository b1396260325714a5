// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.HostPort;
import dev.muster.config.ValueParsers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The definitions of all settings, from which the help text and docs/reference/settings.md are generated. */
public final class SettingKeys {
    public static final SettingKey<String> NODE =
            SettingKey.of("node", "the name of this node, one of peers", "n1", SettingParsers::name);
    public static final SettingKey<Path> DATA =
            SettingKey.of("data", "the directory for all data of the node", "/var/lib/muster", SettingParsers::folder);
    public static final SettingKey<List<ConfiguredMember>> PEERS = SettingKey.of(
            "peers",
            "the first members, including this node: name=host:port of the client port",
            "n1=127.0.0.1:7440",
            SettingParsers::members);
    public static final SettingKey<HostPort> LISTEN = SettingKey.of(
            "listen",
            "host:port of the client port; Raft, HTTP and DNS listen on the next ones",
            "127.0.0.1:7440",
            SettingParsers::address);
    public static final SettingKey<String> ADVERTISE = SettingKey.of(
            "advertise",
            "the host name or IP address at which others reach this node",
            "127.0.0.1",
            SettingParsers::host);
    public static final SettingKey<String> CLUSTER = SettingKey.withDefault(
            "cluster", "the name of the cluster, equal on all nodes", "muster", SettingParsers::name);
    public static final SettingKey<Boolean> BOOTSTRAP = SettingKey.withDefault(
            "bootstrap",
            "whether nodes without data may bootstrap an empty cluster, on or off",
            "on",
            SettingParsers::onOrOff);
    public static final SettingKey<List<HostPort>> STANDBY = SettingKey.of(
            "standby",
            "the client ports of the nodes of the standby site; the node exits if that site has taken over",
            "10.1.0.1:7440",
            SettingParsers::addresses);
    public static final SettingKey<Boolean> INSECURE = SettingKey.withDefault(
            "insecure",
            "allow connections from other hosts without TLS, in a network that you trust",
            "false",
            ValueParsers::bool);
    public static final SettingKey<TlsMode> TLS_MODE = SettingKey.withDefault(
            "tls.mode",
            "which connections are encrypted: off, allow, prefer or require",
            "off",
            ValueParsers.oneOf(TlsMode.class));
    public static final SettingKey<Path> TLS_CA = SettingKey.of(
            "tls.ca",
            "PEM file with all trusted certificate authorities",
            "/etc/muster/ca.pem",
            SettingParsers::folder);
    public static final SettingKey<Path> TLS_CERT = SettingKey.of(
            "tls.cert", "PEM file with the certificate of this node", "/etc/muster/n1.pem", SettingParsers::folder);
    public static final SettingKey<Path> TLS_KEY = SettingKey.of(
            "tls.key", "PEM file with the private key of this node", "/etc/muster/n1-key.pem", SettingParsers::folder);
    public static final SettingKey<TlsEngine> TLS_ENGINE = SettingKey.withDefault(
            "tls.engine",
            "the implementation of TLS for clients: auto, native or jdk",
            "auto",
            ValueParsers.oneOf(TlsEngine.class));
    public static final SettingKey<Boolean> HTTP =
            SettingKey.withDefault("http", "the HTTP port, on or off", "on", SettingParsers::onOrOff);
    public static final SettingKey<List<String>> HTTP_HOSTS = SettingKey.of(
            "http.hosts",
            "further host names under which clients reach the HTTP port without TLS",
            "muster.example.org",
            SettingParsers::hosts);
    public static final SettingKey<HostPort> HTTP_MONITORING = SettingKey.of(
            "http.monitoring",
            "host:port of a further port without TLS, only for probes and metrics",
            "0.0.0.0:7490",
            SettingParsers::address);
    public static final SettingKey<Boolean> EUREKA = SettingKey.withDefault(
            "eureka", "clients of Eureka on the HTTP port, on or off", "off", SettingParsers::onOrOff);
    public static final SettingKey<Boolean> CONSUL = SettingKey.withDefault(
            "consul",
            "programs that read services from Consul on the HTTP port, on or off",
            "off",
            SettingParsers::onOrOff);
    public static final SettingKey<String> CONSUL_DATACENTER = SettingKey.withDefault(
            "consul.datacenter",
            "the name of the data center for clients of Consul, equal on all nodes",
            "dc1",
            SettingParsers::datacenter);
    public static final SettingKey<Boolean> CONSUL_REGISTRATION = SettingKey.withDefault(
            "consul.registration",
            "programs that register themselves as in Consul, on or off",
            "off",
            SettingParsers::onOrOff);
    public static final SettingKey<Boolean> DNS =
            SettingKey.withDefault("dns", "the DNS port, on or off", "off", SettingParsers::onOrOff);
    public static final SettingKey<HostPort> DNS_LISTEN = SettingKey.of(
            "dns.listen",
            "host:port of the DNS port, if it is not the client port + 3",
            "127.0.0.1:7443",
            SettingParsers::address);
    public static final SettingKey<List<String>> DNS_ZONES = SettingKey.of(
            "dns.zones",
            "further zones of DNS, with the names that Consul has for services",
            "consul",
            SettingParsers::zones);
    public static final SettingKey<Boolean> XDS = SettingKey.withDefault(
            "xds", "gRPC clients that find services by xDS, on or off", "off", SettingParsers::onOrOff);
    public static final SettingKey<Boolean> XDS_ANONYMOUS = SettingKey.withDefault(
            "xds.anonymous",
            "clients of xDS without a certificate although tls.mode is require, on or off",
            "off",
            SettingParsers::onOrOff);
    public static final SettingKey<Integer> LIMIT_REQUESTS = SettingKey.withDefault(
            "limit.requests",
            "maximum number of calls and writes per second of one caller",
            "100000",
            ValueParsers.number(10, 1_000_000));
    public static final SettingKey<Preset> PRESET = SettingKey.withDefault(
            "preset",
            "the network between the nodes: local, lan or wan",
            Preset.LAN.toString(),
            ValueParsers.oneOf(Preset.class));
    public static final SettingKey<Duration> ELECTION_TIMEOUT = SettingKey.of(
            "election.timeout",
            "a follower without contact to a leader starts an election after this time, or up to twice as long",
            "500ms",
            ValueParsers.duration(Duration.ofMillis(100), Duration.ofSeconds(30)));
    public static final SettingKey<Integer> SNAPSHOT_ENTRIES = SettingKey.withDefault(
            "snapshot.entries",
            "write a snapshot after this many log entries",
            "20000",
            ValueParsers.number(100, 100_000_000));
    public static final SettingKey<Long> SNAPSHOT_BYTES = SettingKey.withDefault(
            "snapshot.bytes",
            "write a snapshot after this many bytes of log",
            "64MiB",
            ValueParsers.size(64L << 10, 1L << 40));
    public static final SettingKey<Duration> SNAPSHOT_INTERVAL = SettingKey.withDefault(
            "snapshot.interval",
            "write a snapshot after this time, if anything changed",
            "10m",
            ValueParsers.duration(Duration.ofSeconds(1), Duration.ofDays(1)));
    public static final SettingKey<Long> LOG_KEEP_BYTES = SettingKey.withDefault(
            "log.keep-bytes",
            "size of the log before the older snapshot that is kept for members with a short outage",
            "64MiB",
            ValueParsers.size(0, 1L << 40));
    public static final SettingKey<Long> LOG_SEGMENT = SettingKey.withDefault(
            "log.segment", "maximum size of a log file", "4MiB", ValueParsers.size(64L << 10, 1L << 30));
    public static final SettingKey<Long> DISK_RESERVE = SettingKey.withDefault(
            "disk.reserve",
            "free space on the disk of the data directory below which the node rejects writes",
            "256MiB",
            ValueParsers.size(1L << 20, 1L << 40));
    public static final SettingKey<Duration> EVENTS_KEEP_AGE = SettingKey.withDefault(
            "events.keep-age",
            "events older than this are deleted",
            "720h",
            ValueParsers.duration(Duration.ofMinutes(1), Duration.ofDays(3_650)));
    public static final SettingKey<Integer> EVENTS_KEEP_COUNT = SettingKey.withDefault(
            "events.keep-count",
            "maximum number of events in files; the oldest are deleted first",
            "1000000",
            ValueParsers.number(1_000, 100_000_000));
    public static final SettingKey<Long> EVENTS_KEEP_BYTES = SettingKey.withDefault(
            "events.keep-bytes",
            "maximum size of all event files; the oldest events are deleted first",
            "512MiB",
            ValueParsers.size(1L << 20, 1L << 40));
    public static final SettingKey<Integer> EXPIRY_BUDGET_PERCENT = SettingKey.withDefault(
            "expiry.budget-percent",
            "percentage of the instances of a service that may expire in one window; 100: no limit",
            "50",
            ValueParsers.number(1, 100));
    public static final SettingKey<Integer> EXPIRY_MIN_INSTANCES = SettingKey.withDefault(
            "expiry.min-instances",
            "services with fewer leased instances have no expiry budget",
            "4",
            ValueParsers.number(1, 1_000_000));
    public static final SettingKey<Duration> EXPIRY_WINDOW = SettingKey.withDefault(
            "expiry.window",
            "length of a window of the expiry budget",
            "30s",
            ValueParsers.duration(Duration.ofSeconds(1), Duration.ofHours(24)));
    public static final SettingKey<Duration> EXPIRY_HOLD = SettingKey.withDefault(
            "expiry.hold",
            "time for which an instance above the budget stays listed",
            "1m",
            ValueParsers.duration(Duration.ofSeconds(1), Duration.ofHours(24)));
    public static final SettingKey<Boolean> CRASH_DETECTION = SettingKey.withDefault(
            "crash.detection",
            "hide the instances of a client that closes its connection and does not return, on or off",
            "on",
            SettingParsers::onOrOff);
    public static final Duration DEFAULT_CRASH_GRACE = Duration.ofMillis(500);
    public static final SettingKey<Duration> CRASH_GRACE = SettingKey.withDefault(
            "crash.grace",
            "time in which such a client has to return",
            ValueParsers.text(DEFAULT_CRASH_GRACE),
            ValueParsers.duration(Duration.ofMillis(100), Duration.ofMinutes(1)));
    public static final SettingKey<Duration> RESTORE_LOCK_PAUSE = SettingKey.withDefault(
            "restore.lock-pause",
            "time after a restore in which no lock is granted; at least the longest ttl of a lock",
            "15s",
            ValueParsers.duration(Duration.ofSeconds(3), Duration.ofHours(1)));

    public static final List<SettingKey<?>> ALL = List.of(
            NODE,
            DATA,
            PEERS,
            LISTEN,
            ADVERTISE,
            CLUSTER,
            BOOTSTRAP,
            STANDBY,
            INSECURE,
            TLS_MODE,
            TLS_CA,
            TLS_CERT,
            TLS_KEY,
            TLS_ENGINE,
            HTTP,
            HTTP_HOSTS,
            HTTP_MONITORING,
            EUREKA,
            CONSUL,
            CONSUL_DATACENTER,
            CONSUL_REGISTRATION,
            DNS,
            DNS_LISTEN,
            DNS_ZONES,
            XDS,
            XDS_ANONYMOUS,
            LIMIT_REQUESTS,
            PRESET,
            ELECTION_TIMEOUT,
            SNAPSHOT_ENTRIES,
            SNAPSHOT_BYTES,
            SNAPSHOT_INTERVAL,
            LOG_KEEP_BYTES,
            LOG_SEGMENT,
            DISK_RESERVE,
            EVENTS_KEEP_AGE,
            EVENTS_KEEP_COUNT,
            EVENTS_KEEP_BYTES,
            EXPIRY_BUDGET_PERCENT,
            EXPIRY_MIN_INSTANCES,
            EXPIRY_WINDOW,
            EXPIRY_HOLD,
            CRASH_DETECTION,
            CRASH_GRACE,
            RESTORE_LOCK_PAUSE);

    /** The path of the configuration file. Not allowed in the file itself. */
    public static final SettingKey<Path> CONFIG = SettingKey.of(
            "config", "a YAML file with other settings", "/etc/muster/muster.yaml", SettingParsers::folder);

    private SettingKeys() {}
}
