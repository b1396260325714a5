// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.name.HostNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.selector.MetadataSelector;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Free-text search for services and their instances by name, id, version, address or metadata. Parses only instances that may match.
 * Immutable.
 */
final class Search {
    /** Matches a URL, optionally prefixed with an endpoint name and {@code =}, or a host with a port. */
    private static final Pattern ADDRESS = Pattern.compile(
            "(?:(?:[a-z0-9._-]+=)?(?<scheme>[a-z][a-z0-9+.-]*)://)?(?:\\[(?<ipv6>[^\\]]+)\\]|(?<host>[^:/=\\[]+))(?::(?<port>[0-9]{1,5}))?(?:/.*)?");

    private final String text;

    /**
     * The host part of the search text if that is a URL or host:port; otherwise the whole text. It is in canonical form, so that
     * an IPv6 address matches in any notation.
     */
    private final String host;

    /** The port to match; 0 for any. */
    private final int port;

    private final Predicate<DecodedInstanceCache.Item> hasEntry;
    private final Predicate<DecodedInstanceCache.Item> isSelected;

    Search(String typed) {
        text = ServiceName.lowerCase(typed);
        Matcher address = ADDRESS.matcher(text);
        boolean isAddress =
                address.matches() && Stream.of("scheme", "ipv6", "port").anyMatch(part -> address.group(part) != null);
        host = HostNames.canonical(isAddress ? address.group(address.group("host") == null ? "ipv6" : "host") : text);
        port = isAddress && address.group("port") != null ? Integer.parseInt(address.group("port")) : 0;
        int sign = typed.indexOf('=');
        hasEntry = sign > 0 ? withEntry(typed.substring(0, sign), typed.substring(sign + 1)) : item -> false;
        isSelected =
                typed.contains(",") || typed.contains("!") || typed.contains("==") ? selectedBy(typed) : item -> false;
    }

    private static Predicate<DecodedInstanceCache.Item> selectedBy(String typed) {
        try {
            MetadataSelector selector = MetadataSelector.parse(typed);
            return item -> selector.matches(item.instance().toInstance());
        } catch (MetadataSelector.InvalidException otherText) {
            return item -> false;
        }
    }

    private static Predicate<DecodedInstanceCache.Item> withEntry(String key, String value) {
        byte[] wanted = (value.isEmpty() ? key : value).getBytes(StandardCharsets.UTF_8);
        return item -> {
            String found = item.instance().mentions(wanted)
                    ? item.instance().toInstance().getMetadataMap().get(key)
                    : null;
            return found != null && (value.isEmpty() || found.equals(value));
        };
    }

    boolean finds(InstanceGroupStatus<ServiceName> service) {
        return findsName(service) || matching(service).findAny().isPresent();
    }

    /** Returns the ids of the instances and losses that match, in natural order. None if the name of the service matches. */
    List<String> ids(InstanceGroupStatus<ServiceName> service) {
        return findsName(service)
                ? List.of()
                : matching(service).sorted(SortKey::compareNames).toList();
    }

    private boolean findsName(InstanceGroupStatus<ServiceName> service) {
        return text.isEmpty() || service.name().toString().contains(text);
    }

    /** Returns the ids of the matching instances and losses. A loss has no port and no metadata to match. */
    private Stream<String> matching(InstanceGroupStatus<ServiceName> service) {
        return Stream.concat(
                service.items().stream()
                        .filter(this::matches)
                        .map(item -> item.instance().id()),
                service.losses().stream()
                        .filter(loss -> mentions(loss.name(), loss.profile())
                                || loss.profile().hosts().contains(host))
                        .map(loss -> loss.name().id()));
    }

    private boolean matches(DecodedInstanceCache.Item item) {
        return mentions(item.instance().key(), item.profile())
                || hasEndpoint(item)
                || hasEntry.test(item)
                || isSelected.test(item);
    }

    private boolean mentions(InstanceName name, InstancePlacement profile) {
        String id = text.contains("/") ? name.service() + "/" + name.id() : name.id();
        return ServiceName.lowerCase(id).contains(text)
                || ServiceName.lowerCase(profile.version()).contains(text)
                || profile.hosts().stream().anyMatch(each -> each.contains(text));
    }

    private boolean hasEndpoint(DecodedInstanceCache.Item item) {
        return item.profile().hosts().contains(host)
                && (port == 0
                        || item.instance().toInstance().getEndpointsList().stream()
                                .anyMatch(endpoint ->
                                        endpoint.getPort() == port && HostNames.same(endpoint.getHost(), host)));
    }
}
