// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node can start with its settings, apart from the content of its certificates. The node and
 * {@code muster doctor} both use it. Stateless.
 */
public final class NodeRules {
    private static final Set<SettingKey<?>> TLS_FILES =
            Set.of(SettingKeys.TLS_CA, SettingKeys.TLS_CERT, SettingKeys.TLS_KEY);

    private NodeRules() {}

    /** Adds the values that follow from other settings, and records all problems and warnings in the settings. */
    public static void apply(Settings settings) {
        Preset preset = settings.get(SettingKeys.PRESET);
        ConfiguredMember self = self(settings);
        settings.addMissing(List.of(
                new Setting(SettingKeys.ELECTION_TIMEOUT.name(), preset.electionTimeout(), "preset " + preset),
                new Setting(SettingKeys.LISTEN.name(), self.client().toString(), SettingKeys.PEERS.name()),
                new Setting(SettingKeys.ADVERTISE.name(), self.client().host(), SettingKeys.PEERS.name())));
        var unusedData = settings.get(SettingKeys.DATA);
        for (SettingKey<?> key : SettingKeys.ALL) {
            if (!TLS_FILES.contains(key)) {
                var unused = settings.optional(key);
            } else if (settings.get(SettingKeys.TLS_MODE) != TlsMode.OFF) {
                var unused = settings.get(key);
            }
        }
        new PeerRules(settings).check(self);
    }

    /**
     * Returns the entry of this node in the peers. If there is none, records a problem and returns another entry, so
     * that the validation can continue.
     */
    private static ConfiguredMember self(Settings settings) {
        String node = settings.get(SettingKeys.NODE);
        List<ConfiguredMember> peers = settings.get(SettingKeys.PEERS);
        Optional<ConfiguredMember> self =
                peers.stream().filter(peer -> peer.name().equals(node)).findFirst();
        if (self.isEmpty() && settings.usable(SettingKeys.NODE, SettingKeys.PEERS)) {
            settings.refuse(
                    SettingKeys.NODE,
                    "one of peers: "
                            + peers.stream().map(ConfiguredMember::name).collect(Collectors.joining(", ")));
        }
        return self.orElse(peers.get(0));
    }
}
