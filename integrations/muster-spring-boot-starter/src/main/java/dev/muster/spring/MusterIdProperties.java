// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The settings of {@code @MusterId}. Only Spring calls the constructor. Immutable. */
@ConfigurationProperties("muster.ids")
public final class MusterIdProperties {
    /**
     * How long inserts continue without the registry, up to 24 h; by default 10 min for a keyspace with a rate. With 0,
     * each id needs a request.
     */
    private final @Nullable Duration reserve;

    /** The reserves of single keyspaces, by name. */
    private final Map<String, Duration> reserves;

    /** Creates the settings. */
    public MusterIdProperties(@Nullable Duration reserve, @DefaultValue Map<String, Duration> reserves) {
        this.reserve = reserve;
        this.reserves = Map.copyOf(reserves);
    }

    /** Returns the reserve of this keyspace; empty for the default of the client. */
    public Optional<Duration> reserveOf(String keyspace) {
        return Optional.ofNullable(reserves.get(keyspace)).or(() -> Optional.ofNullable(reserve));
    }
}
