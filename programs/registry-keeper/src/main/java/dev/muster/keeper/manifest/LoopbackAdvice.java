// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.keeper.manifest.Manifest.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns of a unit that listens only on loopback, but is registered with another host name or address. Its probes pass,
 * but calls from other hosts fail. Stateless.
 *
 * <p>{@code apply} and {@code replace} examine the listening sockets of all ready units. {@code validate} and
 * {@code apply --dry-run} examine only common settings in the manifest, such as {@code HOST}, {@code --bind} and
 * {@code --server.address}.
 */
public final class LoopbackAdvice {
    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[?::1]?", Pattern.CASE_INSENSITIVE);

    private static final String HOST = "(\\[[\\p{XDigit}:]+]|::1?|[\\w.-]+)";

    /** The usual settings for the address of a server. */
    private static final Pattern SETTING = Pattern.compile(
            "(?:^| )(?:(?:--|-D)server\\.address=|SERVER_ADDRESS=|HOST=|--host[= ]|--bind[= ]|-b )" + HOST);

    /** Matches <code>HOST:${port.NAME}</code> as an argument or a value, but not within a URL. */
    private static final Pattern WITH_PORT = Pattern.compile("(?:^|[ =])" + HOST + ":\\$\\{port\\.");

    private LoopbackAdvice() {}

    /** Returns warnings based on the manifest's arguments and variables. May block on a DNS lookup. */
    public static List<String> about(Manifest manifest) {
        return about(manifest, LoopbackAdvice::resolve);
    }

    static List<String> about(Manifest manifest, Function<String, List<InetAddress>> names) {
        String words = Stream.concat(
                        manifest.argv().stream(),
                        manifest.environment().entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()))
                .collect(Collectors.joining(" "));
        List<String> bound = Stream.of(SETTING, WITH_PORT)
                .flatMap(pattern -> pattern.matcher(words).results())
                .map(match -> match.group(1))
                .distinct()
                .sorted()
                .toList();
        return endpoints(manifest)
                .filter(endpoint -> !bound.isEmpty()
                        && bound.stream()
                                .allMatch(host -> LOOPBACK.matcher(host).matches()
                                        || (host.equals(endpoint.host()) && isLoopback(names.apply(host)))))
                .map(endpoint -> warning(manifest, endpoint, "seems to listen only at " + bound.get(0)))
                .distinct()
                .toList();
    }

    /** Returns a warning based on the addresses that actually listen on the port of an endpoint. */
    public static Optional<String> about(Manifest manifest, String endpoint, List<InetAddress> listening) {
        return endpoints(manifest)
                .filter(each -> each.name().equals(endpoint) && isLoopback(listening))
                .map(each -> warning(
                        manifest, each, "listens only at " + listening.get(0).getHostAddress()))
                .findFirst();
    }

    /** The endpoints that are meant for other hosts: those whose host is not loopback. */
    private static Stream<Address> endpoints(Manifest manifest) {
        return manifest.listing().stream()
                .flatMap(listing -> listing.endpoints().stream())
                .filter(endpoint -> !LOOPBACK.matcher(endpoint.host()).matches());
    }

    private static String warning(Manifest manifest, Address endpoint, String finding) {
        return manifest.name() + ": the program " + finding + ", which is loopback here, but is listed as "
                + endpoint.host() + ", so other hosts cannot call it (expected: a program that listens at 0.0.0.0,"
                + " with host: \"" + Address.OWN_ADDRESS + "\"; or host: 127.0.0.1 if all callers are on this host)";
    }

    private static boolean isLoopback(List<InetAddress> addresses) {
        return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
    }

    private static List<InetAddress> resolve(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException e) {
            // No warning is needed: the program cannot bind to an unknown name, and reports that itself.
            return List.of();
        }
    }
}
