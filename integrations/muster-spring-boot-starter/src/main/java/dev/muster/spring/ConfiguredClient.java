// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Creates the client from the properties of an application. Stateless. */
public final class ConfiguredClient {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredClient.class);

    private ConfiguredClient() {}

    /**
     * Creates the client. The application starts whether a node answers or not.
     *
     * @param name the name of the application, for operators
     * @throws InvalidConfigurationPropertyValueException if the value of a property is invalid
     */
    public static MusterClient connect(MusterProperties properties, String name) {
        try {
            return builder(properties).clientName(name).connect();
        } catch (IllegalArgumentException e) {
            throw settings(properties)
                    .filter(setting -> String.valueOf(e.getMessage()).contains(setting.subject))
                    .findFirst()
                    .<RuntimeException>map(setting -> new InvalidConfigurationPropertyValueException(
                            setting.property, setting.value, e.getMessage()))
                    .orElse(e);
        }
    }

    private static MusterClient.Builder builder(MusterProperties properties) {
        MusterClient.Builder builder = MusterClient.builder()
                .endpoints(properties.endpoints().toArray(String[]::new))
                .namespace(properties.namespace())
                .sessionTtl(properties.sessionTtl())
                .requestTimeout(properties.requestTimeout());
        MusterProperties.Tls tls = properties.tls();
        TlsFiles.parse(tls.ca(), tls.cert(), tls.key()).ifPresent(builder::tls);
        if (!tls.key().isEmpty()) {
            SecretFile.warning(Path.of(tls.key())).ifPresent(LOG::warn);
        }
        if (properties.cacheFolder() != null) {
            builder.diskCache(properties.cacheFolder());
        }
        if (properties.tokenFile() != null) {
            builder.token(TokenFile.open(properties.tokenFile(), System::nanoTime, LOG::warn));
        } else if (properties.token() != null && !properties.token().isBlank()) {
            builder.token(properties.token().strip());
        }
        return builder;
    }

    /** The properties that can be invalid. Files are first, because their names can contain any other text. */
    private static Stream<Setting> settings(MusterProperties properties) {
        MusterProperties.Tls tls = properties.tls();
        return Stream.of(
                        new Setting(
                                "muster.token-file",
                                properties.tokenFile(),
                                Objects.toString(properties.tokenFile(), "")),
                        new Setting("muster.tls.ca", tls.ca(), tls.ca()),
                        new Setting("muster.tls.cert", tls.cert(), tls.cert()),
                        new Setting("muster.tls.key", tls.key(), tls.key()),
                        new Setting("muster.endpoints", properties.endpoints(), "endpoint"),
                        new Setting("muster.session-ttl", properties.sessionTtl(), "sessionTtl"),
                        new Setting("muster.request-timeout", properties.requestTimeout(), "requestTimeout"),
                        new Setting("muster.tls.ca", tls.ca(), "trusted authorities"),
                        new Setting("muster.tls.key", tls.key(), "private key"))
                .filter(setting -> !setting.subject.isEmpty());
    }

    /**
     * A property with its value.
     *
     * @param subject the words for it in errors of the client
     */
    private record Setting(String property, @Nullable Object value, String subject) {}
}
