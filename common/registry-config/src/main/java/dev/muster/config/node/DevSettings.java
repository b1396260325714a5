// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The settings of {@code muster server --dev}: one node on loopback with all bridges. Only the command line changes them. Environment
 * variables and configuration files are ignored, because they may belong to a real node on this host. Stateless.
 */
public final class DevSettings {
    public static final String FLAG = "--dev";

    /** The default client address, which commands try first. */
    public static final String DEFAULT_LISTEN = "127.0.0.1:7440";

    private static final String NODE = "dev";

    /**
     * The settings that {@code --dev} refuses. They could make the node part of a cluster, expose it to other hosts, or keep its own
     * health checker from connecting.
     */
    private static final List<SettingKey<?>> REFUSED = List.of(
            SettingKeys.CONFIG,
            SettingKeys.NODE,
            SettingKeys.PEERS,
            SettingKeys.ADVERTISE,
            SettingKeys.STANDBY,
            SettingKeys.INSECURE,
            SettingKeys.TLS_MODE);

    private DevSettings() {}

    /**
     * Reads the settings.
     *
     * @param arguments the command line after {@code muster server}
     * @param environment the environment variables; only {@code HOME} is used
     * @param temporary the data folder, unless the command line names one
     * @throws ConfigException if the command line is invalid
     */
    public static Settings read(List<String> arguments, Map<String, String> environment, Path temporary) {
        Settings settings = Settings.ofFlags(
                arguments.stream().filter(word -> !word.equals(FLAG)).toList());
        REFUSED.stream()
                .filter(key -> settings.find(key) != null)
                .forEach(key ->
                        settings.refuse(key, "none with " + FLAG + ", which runs one node on loopback without TLS"));
        settings.addMissing(List.of(setting(SettingKeys.LISTEN, DEFAULT_LISTEN)));
        HostPort listen = settings.get(SettingKeys.LISTEN);
        if (!listen.isLoopback()) {
            settings.refuse(SettingKeys.LISTEN, "a loopback address with " + FLAG);
        }
        settings.throwIfInvalid();

        settings.addMissing(List.of(
                setting(SettingKeys.NODE, NODE),
                setting(SettingKeys.PEERS, NODE + "=" + listen),
                setting(SettingKeys.DATA, temporary.toString()),
                setting(SettingKeys.PRESET, Preset.LOCAL.toString()),
                // Use a small reserve, because the file system for temporary files is often small.
                setting(SettingKeys.DISK_RESERVE, "16MiB"),
                setting(SettingKeys.DNS_ZONES, "consul")));
        settings.addMissing(Stream.of(
                        SettingKeys.EUREKA,
                        SettingKeys.CONSUL,
                        SettingKeys.CONSUL_REGISTRATION,
                        SettingKeys.DNS,
                        SettingKeys.XDS)
                .map(bridge -> setting(bridge, "on"))
                .toList());
        settings.complete(environment);
        return settings;
    }

    private static Setting setting(SettingKey<?> key, String text) {
        return new Setting(key.name(), text, FLAG);
    }
}
