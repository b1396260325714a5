// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.config.node.ConfigException;
import dev.muster.config.node.DevSettings;
import dev.muster.config.node.NodeRules;
import dev.muster.config.node.SettingKey;
import dev.muster.config.node.SettingKeys;
import dev.muster.config.node.Settings;
import dev.muster.server.config.ServerConfig.Bridges;
import dev.muster.server.config.ServerConfig.Events;
import dev.muster.server.config.ServerConfig.Expiry;
import dev.muster.server.config.ServerConfig.Http;
import dev.muster.server.config.ServerConfig.LogFiles;
import dev.muster.server.config.ServerConfig.Snapshots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Loads the configuration of a node from its command line, its environment variables and its configuration file. It
 * reads only this file and the certificates. Confined to one thread.
 */
public final class ServerConfigLoader {
    private final Settings settings;

    private ServerConfigLoader(Settings settings) {
        this.settings = settings;
    }

    /**
     * Loads and validates the configuration.
     *
     * @param arguments the command line after {@code muster server}
     * @param environment the environment variables; only {@code MUSTER_*} and {@code HOME} are used
     * @throws ConfigException if the configuration is invalid; contains all problems
     */
    public static EffectiveConfig load(List<String> arguments, Map<String, String> environment) {
        return new ServerConfigLoader(Settings.read(arguments, environment)).load(false);
    }

    /** Like {@link #load(List, Map)}, for {@code muster server --dev}; {@code temporary} is the default data folder. */
    public static EffectiveConfig loadDev(List<String> arguments, Map<String, String> environment, Path temporary) {
        Settings settings = DevSettings.read(arguments, environment, temporary);
        return new ServerConfigLoader(settings)
                .load(settings.get(SettingKeys.DATA).equals(temporary));
    }

    /** The help text: one line for each setting. */
    public static String help() {
        return Stream.concat(Stream.of(SettingKeys.CONFIG), SettingKeys.ALL.stream())
                .map(key -> String.format(
                        "  --%-22s %s%s",
                        key.name(), key.meaning(), key.fallback() == null ? "" : " (" + key.fallback() + ")"))
                .collect(Collectors.joining("\n"));
    }

    private EffectiveConfig load(boolean isTemporary) {
        NodeRules.apply(settings);
        ServerConfig config = build(isTemporary);
        settings.throwIfInvalid();
        return new EffectiveConfig(config, settings.all(), settings.warnings());
    }

    private ServerConfig build(boolean isTemporary) {
        String node = settings.get(SettingKeys.NODE);
        return new ServerConfig(
                node,
                settings.get(SettingKeys.DATA),
                isTemporary,
                settings.get(SettingKeys.LISTEN),
                settings.get(SettingKeys.ADVERTISE),
                settings.get(SettingKeys.CLUSTER),
                settings.get(SettingKeys.PEERS),
                settings.get(SettingKeys.BOOTSTRAP),
                settings.optional(SettingKeys.STANDBY).orElse(List.of()),
                settings.get(SettingKeys.INSECURE),
                new TlsSettings(settings).read(node),
                new Http(
                        settings.get(SettingKeys.HTTP),
                        settings.optional(SettingKeys.HTTP_HOSTS).orElse(List.of()),
                        settings.optional(SettingKeys.HTTP_MONITORING)),
                new Bridges(
                        onHttpPort(SettingKeys.EUREKA),
                        onHttpPort(SettingKeys.CONSUL),
                        settings.get(SettingKeys.CONSUL_DATACENTER),
                        consulRegistration(),
                        settings.get(SettingKeys.DNS),
                        settings.optional(SettingKeys.DNS_LISTEN),
                        settings.optional(SettingKeys.DNS_ZONES).orElse(List.of()),
                        settings.get(SettingKeys.XDS),
                        anonymousXds()),
                settings.get(SettingKeys.LIMIT_REQUESTS),
                settings.get(SettingKeys.PRESET),
                settings.get(SettingKeys.ELECTION_TIMEOUT),
                new Snapshots(
                        settings.get(SettingKeys.SNAPSHOT_ENTRIES),
                        settings.get(SettingKeys.SNAPSHOT_BYTES),
                        settings.get(SettingKeys.SNAPSHOT_INTERVAL)),
                new LogFiles(settings.get(SettingKeys.LOG_SEGMENT), settings.get(SettingKeys.LOG_KEEP_BYTES)),
                settings.get(SettingKeys.DISK_RESERVE),
                new Events(
                        settings.get(SettingKeys.EVENTS_KEEP_AGE),
                        settings.get(SettingKeys.EVENTS_KEEP_COUNT),
                        settings.get(SettingKeys.EVENTS_KEEP_BYTES)),
                new Expiry(
                        settings.get(SettingKeys.EXPIRY_BUDGET_PERCENT),
                        settings.get(SettingKeys.EXPIRY_MIN_INSTANCES),
                        settings.get(SettingKeys.EXPIRY_WINDOW),
                        settings.get(SettingKeys.EXPIRY_HOLD)),
                crashGrace(),
                settings.get(SettingKeys.RESTORE_LOCK_PAUSE));
    }

    private Duration crashGrace() {
        Duration grace = settings.get(SettingKeys.CRASH_GRACE);
        return settings.get(SettingKeys.CRASH_DETECTION) ? grace : Duration.ZERO;
    }

    private boolean anonymousXds() {
        boolean enabled = settings.get(SettingKeys.XDS_ANONYMOUS);
        if (enabled && !settings.get(SettingKeys.XDS)) {
            settings.warn("xds.anonymous: on has no effect without xDS; set xds to on");
            return false;
        }
        return enabled;
    }

    private boolean consulRegistration() {
        boolean enabled = settings.get(SettingKeys.CONSUL_REGISTRATION);
        if (enabled && !settings.get(SettingKeys.CONSUL)) {
            settings.warn("consul.registration: on has no effect without the bridge for Consul; set consul to on");
        }
        return enabled;
    }

    /** Reads the setting of a bridge that needs the HTTP port. */
    private boolean onHttpPort(SettingKey<Boolean> bridge) {
        boolean enabled = settings.get(bridge);
        if (enabled && !settings.get(SettingKeys.HTTP)) {
            settings.warn(bridge.name() + ": on has no effect without the HTTP port; set http to on");
        }
        return enabled;
    }
}
