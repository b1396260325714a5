// SPDX-License-Identifier: Apache-2.0
package dev.muster.address;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.ProxiedSocketAddress;
import io.grpc.StatusOr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host name of a node for a gRPC channel, see {@link #target}. Called by gRPC, one call at a time.
 *
 * <p>gRPC's own DNS resolver rejects names with an underscore and logs a stack trace for each unknown name. This
 * resolver returns an unresolved address for an unknown name, and connecting to that fails immediately.
 *
 * <p>A name may have the addresses of several nodes. Each connection starts with a different address, so that the next connection can
 * reach another node if the first one accepts connections but does not serve requests. IPv4 and IPv6 addresses remain in separate groups,
 * in the order of the operating system, because one of the two protocols may not work at all.
 */
public final class HostResolver extends NameResolver {
    private static final String SCHEME = "muster-node";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    /** A host, with an IPv6 address in brackets, and a port. */
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\[\\]]+)]|([^:\\[\\]]+)):([0-9]{1,5})");

    private static final Pattern IP_ADDRESS = Pattern.compile("\\[.*|[0-9.]+:[0-9]+");

    private final String address;
    private final String host;
    private final int port;
    private final int addressOffset;
    private final Args args;
    private @Nullable Listener2 listener;
    private boolean resolving;

    private HostResolver(String address, int addressOffset, Args args) {
        Matcher parts = parse(address);
        this.address = address;
        this.host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        this.port = Integer.parseInt(parts.group(3));
        this.addressOffset = addressOffset;
        this.args = args;
    }

    /** Returns whether the host of {@code host:port} is a name, which may have several addresses or change them. */
    public static boolean isName(String address) {
        return !IP_ADDRESS.matcher(address).matches();
    }

    /**
     * Returns the gRPC target for {@code host:port}, with an IPv6 address in brackets. If the host has several IP addresses,
     * {@code addressOffset} selects the one that is tried first.
     *
     * @throws IllegalArgumentException if the address has another form
     */
    public static String target(String address, int addressOffset) {
        try {
            return new URI(SCHEME, "", "/" + parse(address).group(), Integer.toString(addressOffset), null)
                    .toASCIIString();
        } catch (URISyntaxException e) {
            throw invalidAddress(address);
        }
    }

    private static Matcher parse(String address) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches()) {
            throw invalidAddress(address);
        }
        return parts;
    }

    private static IllegalArgumentException invalidAddress(String address) {
        return new IllegalArgumentException("address: " + address + " (expected: host:port)");
    }

    @Override
    public String getServiceAuthority() {
        return address;
    }

    @Override
    public void start(Listener2 newListener) {
        listener = newListener;
        refresh();
    }

    @Override
    public void refresh() {
        Executor blocking = args.getOffloadExecutor();
        if (!resolving && blocking != null) {
            resolving = true;
            blocking.execute(() -> {
                List<SocketAddress> addresses = resolve();
                args.getSynchronizationContext().execute(() -> publish(addresses));
            });
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }

    private void publish(List<SocketAddress> addresses) {
        resolving = false;
        if (listener != null) {
            listener.onResult(ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(
                            addresses.stream().map(EquivalentAddressGroup::new).toList()))
                    .setAttributes(Attributes.EMPTY)
                    .build());
        }
    }

    /** Blocks as long as the resolver of the operating system does. */
    private List<SocketAddress> resolve() {
        InetSocketAddress unresolved = InetSocketAddress.createUnresolved(host, port);
        try {
            // Skip gRPC's proxy detector for a name with an underscore. Such a name is invalid in a URI, so the
            // detector would find no proxy and log a stack trace.
            ProxiedSocketAddress proxied =
                    host.indexOf('_') < 0 ? args.getProxyDetector().proxyFor(unresolved) : null;
            return proxied == null
                    ? rotate(InetAddress.getAllByName(host))
                            .<SocketAddress>map(each -> new InetSocketAddress(each, port))
                            .toList()
                    : List.of(proxied);
        } catch (IOException notFound) {
            return List.of(unresolved);
        }
    }

    private Stream<InetAddress> rotate(InetAddress[] addresses) {
        Map<Class<?>, List<InetAddress>> byVersion = Arrays.stream(addresses)
                .collect(Collectors.groupingBy(
                        Object::getClass, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
        byVersion.values().forEach(same -> Collections.rotate(same, addressOffset));
        return byVersion.values().stream().flatMap(List::stream);
    }

    /** Creates resolvers for targets with this scheme only. */
    private static final class Provider extends NameResolverProvider {
        @Override
        public @Nullable NameResolver newNameResolver(URI target, Args args) {
            return SCHEME.equals(target.getScheme())
                    ? new HostResolver(target.getPath().substring(1), Integer.parseInt(target.getQuery()), args)
                    : null;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** Lower than the priority of DNS, which remains the default for the application's own channels. */
        @Override
        protected int priority() {
            return 0;
        }
    }
}
