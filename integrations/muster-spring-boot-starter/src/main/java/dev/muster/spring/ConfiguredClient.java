// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/** Creates the client from the properties of an application. Stateless. */
public final class ConfiguredClient {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredClient.class);
    /** The property for the environment variable MUSTER_UNIT_CACHE, which a keeper sets. */
    private static final String UNIT_CACHE = "muster.unit.cache";

    private ConfiguredClient() {}

    /**
     * Creates the client. The application starts whether a node answers or not.
     *
     * @param name the name of the application, for operators
     * @throws InvalidConfigurationPropertyValueException if the value of a property is invalid
     */
    public static MusterClient connect(MusterProperties properties, String name) {
        return builder(properties, Optional.ofNullable(properties.cacheFolder()))
                .clientName(name)
                .connect();
    }

    /**
     * Like {@link #connect(MusterProperties, String)}, but if {@code muster.cache-folder} is not set, uses the
     * {@linkplain #cacheFolder cache directory} that a keeper provides.
     */
    public static MusterClient connect(MusterProperties properties, String name, Binder binder) {
        return builder(properties, cacheFolder(properties, binder))
                .clientName(name)
                .connect();
    }

    /**
     * Creates the client that registers the application. Crash detection is on by default unless the user has set
     * {@code muster.session-ttl}. Only the environment shows whether that property was set.
     */
    static MusterClient connect(MusterProperties properties, String name, Environment environment) {
        Binder binder = Binder.get(environment);
        boolean hasOwnTtl = binder.bind("muster.session-ttl", Duration.class).isBound();
        boolean crashDetection =
                binder.bind("muster.crash-detection", Boolean.class).orElse(!hasOwnTtl);
        return builder(properties, cacheFolder(properties, binder))
                .clientName(name)
                .crashDetection(crashDetection)
                .connect();
    }

    /**
     * Returns the directory for the last known lists: {@code muster.cache-folder}, or else the one that a keeper names. An empty value
     * means none.
     */
    public static Optional<Path> cacheFolder(MusterProperties properties, Binder binder) {
        String own = binder.bind("muster.cache-folder", String.class).orElse(null);
        if (own != null && own.isBlank()) {
            return Optional.empty();
        }
        String ofKeeper = binder.bind(UNIT_CACHE, String.class).orElse("");
        return Optional.ofNullable(properties.cacheFolder())
                .or(() -> ofKeeper.isBlank() ? Optional.empty() : Optional.of(Path.of(ofKeeper)));
    }

    private static MusterClient.Builder builder(MusterProperties properties, Optional<Path> cacheFolder) {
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
        cacheFolder.ifPresent(builder::diskCache);
        if (properties.tokenFile() != null) {
            builder.token(TokenFile.open(properties.tokenFile(), System::nanoTime, LOG::warn));
        } else if (properties.token() != null && !properties.token().isBlank()) {
            builder.token(properties.token().strip());
        }
        return builder;
    }
}
