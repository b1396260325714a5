// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import dev.muster.client.InstanceSelector;
import dev.muster.client.MusterClient;
import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves gRPC targets with the scheme {@code muster}:
 *
 * <pre>{@code
 * ManagedChannelBuilder.forTarget("muster:///orders")                  // a service in the namespace of the client
 * ManagedChannelBuilder.forTarget("muster:///team-a/orders")           // in another namespace
 * ManagedChannelBuilder.forTarget("muster:///orders?endpoint=admin")   // another endpoint than the first one for gRPC
 * ManagedChannelBuilder.forTarget("muster:///orders?zone=eu-1")        // instances of this zone, while one is connected
 * ManagedChannelBuilder.forTarget("muster:///orders?selector=!canary") // only instances that match
 * ManagedChannelBuilder.forTarget("muster:///orders?authority=host")   // certificates contain the hosts of the instances
 * }</pre>
 *
 * <p>In a selector, write a backslash, a space and {@code &} as {@code %5C}, {@code %20} and {@code %26}.
 *
 * <p>The channel follows the registry: a new instance receives calls within milliseconds, and a draining one no further
 * calls. While no node of the registry is reachable, the channel uses the last known list, also after a time without calls. If
 * a service has no serving instance, new calls fail at once and say so, and running calls finish.
 *
 * <p>With TLS, the certificate of each instance has to contain the name of the service, here {@code orders}. With
 * {@code authority=host}, it has to contain the host under which the instance is registered.
 *
 * <p>Calls alternate between the instances in proportion to their weights; the weight 0 gets none. That is the load balancing policy
 * {@code muster_weighted}. gRPC ignores the service config of the program if a name resolver supplies one, as this does. To use your
 * own, for example for retries, switch the other one off:
 *
 * <pre>{@code
 * ManagedChannelBuilder.forTarget("muster:///orders")
 *         .disableServiceConfigLookUp()
 *         .defaultLoadBalancingPolicy("muster_weighted")
 *         .defaultServiceConfig(config)
 * }</pre>
 *
 * <p>gRPC finds this class itself. Its client then has the {@linkplain MusterClient.Builder#environment settings of the environment},
 * and the token in {@code MUSTER_TOKEN}. Without {@code MUSTER_ENDPOINTS}, it connects to the nodes on this host. To use another client, register it once:
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(new MusterNameResolverProvider(client));
 * }</pre>
 *
 * <p>gRPC uses the first registered provider of a scheme. A program with several registries gives each client
 * {@linkplain #MusterNameResolverProvider(String, MusterClient) a scheme of its own}.
 *
 * <p>With {@code grpc-services} on the class path, calls avoid instances whose health service reports that they do not
 * serve. gRPC logs an error if a server has no health service, and calls it all the same.
 *
 * <p>An instance with the weight 0 gets no calls even if there are no others. The policies of gRPC, too, call only
 * listed instances, but their error may name an unresolved address in place of the reason. They ignore positive weights,
 * use other zones only if the preferred one has no serving instance, and keep their backoff for an instance that restarts
 * without leaving the list.
 *
 * <p>Thread-safe.
 */
public final class MusterNameResolverProvider extends NameResolverProvider {
    private static final Logger LOG = Logger.getLogger(MusterNameResolverProvider.class.getName());

    private static final String SCHEME = "muster";

    /**
     * The priorities of a provider that gRPC finds itself, and of one that the program registers. Both are below the 5 of DNS, so
     * that targets without a scheme keep their meaning: the scheme of the provider with the highest priority is the default for all
     * channels.
     */
    private static final int PRIORITY_IF_FOUND = 3;

    private static final int PRIORITY_IF_REGISTERED = 4;

    private static final Pattern VALID_SCHEME = Pattern.compile("[a-z][a-z0-9+.-]*");

    static {
        // Register the policy now: newer versions of gRPC look up the default policy of a channel before they create
        // its resolver.
        WeightedBalancer.register();
    }

    private final String scheme;
    private final Supplier<MusterClient> client;
    private final int priority;
    private final HostNameCache.Lookup lookup;
    private final Function<String, InstanceSelector> selectors;
    private final IdleViewCache parked = new IdleViewCache();

    /** Creates a provider with a client of its own, which connects when the first channel needs it. */
    public MusterNameResolverProvider() {
        this(SCHEME, new SharedClient(), PRIORITY_IF_FOUND, InetAddress::getAllByName);
    }

    /** Creates a provider that uses this client. The caller closes the client after all channels. */
    public MusterNameResolverProvider(MusterClient client) {
        this(SCHEME, client);
    }

    /**
     * Creates a provider for targets with another scheme than {@code muster}, for a program with several registries. With the
     * scheme {@code muster-eu}, the client finds the instances for {@code muster-eu:///orders}.
     *
     * @throws IllegalArgumentException if the scheme is not valid in a URI, or contains capital letters
     */
    public MusterNameResolverProvider(String scheme, MusterClient client) {
        this(scheme, () -> client, PRIORITY_IF_REGISTERED, InetAddress::getAllByName);
        Objects.requireNonNull(client, "client");
        if (!VALID_SCHEME.matcher(scheme).matches()) {
            throw new IllegalArgumentException("scheme: " + scheme
                    + " (expected: a lower-case letter, then lower-case letters, digits, +, - or .)");
        }
    }

    /** Creates a provider that calls the supplier when a channel needs the client. The supplier must always return the same client. */
    public MusterNameResolverProvider(Supplier<MusterClient> client) {
        this(SCHEME, Objects.requireNonNull(client, "client"), PRIORITY_IF_REGISTERED, InetAddress::getAllByName);
    }

    /** Creates a provider that asks another name service for the addresses of hosts. */
    MusterNameResolverProvider(String scheme, MusterClient client, HostNameCache.Lookup lookup) {
        this(scheme, () -> client, PRIORITY_IF_REGISTERED, lookup);
    }

    private MusterNameResolverProvider(
            String scheme, Supplier<MusterClient> client, int priority, HostNameCache.Lookup lookup) {
        this(scheme, client, priority, lookup, service -> InstanceSelector.ALL);
    }

    private MusterNameResolverProvider(
            String scheme,
            Supplier<MusterClient> client,
            int priority,
            HostNameCache.Lookup lookup,
            Function<String, InstanceSelector> selectors) {
        this.scheme = scheme;
        this.client = client;
        this.priority = priority;
        this.lookup = lookup;
        this.selectors = selectors;
    }

    /**
     * Returns a copy of this provider with default selectors. For a target without {@code selector=}, the copy calls this function
     * with the name of the service, and uses the selector that it returns.
     */
    public MusterNameResolverProvider withSelectors(Function<String, InstanceSelector> byService) {
        return new MusterNameResolverProvider(
                scheme, client, priority, lookup, Objects.requireNonNull(byService, "byService"));
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return priority;
    }

    @Override
    public String getDefaultScheme() {
        return scheme;
    }

    /**
     * Creates the resolver for a target; null for other schemes.
     *
     * @throws IllegalArgumentException if the target does not name a service, or has an invalid selector
     * @throws IllegalStateException if gRPC is older than 1.60
     */
    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!scheme.equals(target.getScheme())) {
            return null;
        }
        GrpcVersion.check();
        return new MusterNameResolver(client, parked, lookup, Target.parse(target, selectors), args);
    }

    /** The client of all channels for which the program has not registered one. It exists as long as the process. */
    private static final class SharedClient implements Supplier<MusterClient> {
        private @Nullable MusterClient client;

        @Override
        public synchronized MusterClient get() {
            if (client == null) {
                MusterClient.Builder builder = MusterClient.builder()
                        .clientName("muster-grpc")
                        .endpoints("127.0.0.1:7440", "127.0.0.1:7450", "127.0.0.1:7460")
                        .environment();
                Optional.of(System.getenv().getOrDefault("MUSTER_KEY", "").strip())
                        .filter(key -> !key.isEmpty())
                        .flatMap(key -> SecretFile.warning(Path.of(key)))
                        .ifPresent(LOG::warning);
                TokenFile.find("", System.getenv(), LOG::warning).ifPresent(builder::token);
                client = builder.connect();
            }
            return client;
        }
    }
}
