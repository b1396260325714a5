// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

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
        return builder(properties).clientName(name).connect();
    }

    /** Creates the client that registers the application. Only the environment knows whether the user has set the ttl. */
    static MusterClient connect(MusterProperties properties, String name, Environment environment) {
        Binder binder = Binder.get(environment);
        boolean hasOwnTtl = binder.bind("muster.session-ttl", Duration.class).isBound();
        boolean crashDetection =
                binder.bind("muster.crash-detection", Boolean.class).orElse(!hasOwnTtl);
        return builder(properties)
                .clientName(name)
                .crashDetection(crashDetection)
                .connect();
    }

    private static MusterClient.Builder builder(MusterProperties properties) {
        ClientPropertyChecks.check(properties);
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
}
