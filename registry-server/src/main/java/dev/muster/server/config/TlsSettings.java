// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.config.FileProblem;
import dev.muster.config.SecretFile;
import dev.muster.config.node.SettingKeys;
import dev.muster.config.node.Settings;
import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.tls.CertificateNames;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the settings for TLS and checks the files that they name. Confined to one thread. */
final class TlsSettings {
    private final Settings settings;

    TlsSettings(Settings settings) {
        this.settings = settings;
    }

    /** Returns the settings of the node with this name. Records a problem if a file is missing or cannot be used. */
    ServerConfig.Tls read(String node) {
        TlsMode mode = settings.get(SettingKeys.TLS_MODE);
        TlsEngine engine = settings.get(SettingKeys.TLS_ENGINE);
        if (mode == TlsMode.OFF) {
            return ServerConfig.Tls.OFF;
        }
        TlsFiles files = TlsFiles.of(
                settings.get(SettingKeys.TLS_CA),
                settings.get(SettingKeys.TLS_CERT),
                settings.get(SettingKeys.TLS_KEY));
        if (settings.usable(SettingKeys.TLS_CA, SettingKeys.TLS_CERT, SettingKeys.TLS_KEY, SettingKeys.NODE)) {
            checkFiles(files, node);
            files.key().flatMap(SecretFile::warning).ifPresent(settings::warn);
        }
        return new ServerConfig.Tls(mode, Optional.of(files), engine);
    }

    private void checkFiles(TlsFiles files, String node) {
        try {
            List<String> owners = CertificateNames.nodes(
                    TlsCredentials.loadNode(files).chain().get(0));
            if (!owners.contains(node)) {
                settings.refuse(
                        SettingKeys.TLS_CERT,
                        "the certificate of node " + node + ", not of " + String.join(", ", owners));
            }
        } catch (IOException e) {
            settings.refuse(SettingKeys.TLS_CERT, "usable TLS files; " + FileProblem.text(e));
        }
    }
}
