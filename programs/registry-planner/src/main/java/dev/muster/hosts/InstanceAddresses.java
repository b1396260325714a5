// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.YamlDocument;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the endpoints that a host reports into the variables of {@code --verify}. Names and protocols are those of the operator's
 * manifest. The host contributes only a port, and an IP address for {@code ${address}}. Immutable.
 *
 * @param hostName the name of the host for ssh
 */
record InstanceAddresses(YamlDocument manifest, String hostName) {
    private static final String PREFIX = "register.endpoints.";
    private static final String HOST_KEY = ".host";
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IP_ADDRESS =
            Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}|\\[\\p{XDigit}*:[\\p{XDigit}:.]+]");
    private static final Pattern ENDPOINT = Pattern.compile("([\\w.-]+)=[\\w.+-]+://(\\S{1,255}):([1-9]\\d{0,4})");
    private static final int MAX_PORT = 65_535;

    /** Returns the names of the endpoints in the order of the manifest; none if the service is not registered. */
    List<String> names() {
        return manifest.names().stream()
                .filter(key -> key.startsWith(PREFIX) && key.endsWith(HOST_KEY))
                .map(key -> key.substring(PREFIX.length(), key.length() - HOST_KEY.length()))
                .toList();
    }

    /**
     * Returns the variables for one instance, given as {@code NAME=PROTOCOL://HOST:PORT,...}.
     *
     * @throws IllegalArgumentException if an endpoint is missing or invalid
     */
    Map<String, String> variables(String reported) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String name : names()) {
            Matcher endpoint = Stream.of(reported.split(",", -1))
                    .map(ENDPOINT::matcher)
                    .filter(each -> each.matches()
                            && each.group(1).equalsIgnoreCase(name)
                            && Integer.parseInt(each.group(3)) <= MAX_PORT)
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("it reports no valid endpoint " + name));
            String address = hostOf(name, endpoint.group(2)) + ":" + endpoint.group(3);
            String protocol = manifest.value(PREFIX + name + ".protocol");
            variables.putIfAbsent("INSTANCE_ADDRESS", address);
            variables.putIfAbsent("INSTANCE_URL", (protocol.isEmpty() ? name : protocol) + "://" + address);
            variables.put("INSTANCE_ADDRESS_" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"), address);
        }
        return variables;
    }

    private String hostOf(String endpoint, String reported) {
        String configured = manifest.value(PREFIX + endpoint + HOST_KEY);
        if (!configured.equals("${address}")) {
            String host = configured.replace("${host}", hostName);
            return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
        }
        if (!isUsable(reported)) {
            throw new IllegalArgumentException("it reports an unusable host for the endpoint " + endpoint
                    + " (expected: an IP address that is neither link-local nor one of loopback)");
        }
        return reported;
    }

    /** Refuses the addresses at which the operator's machine would call itself, or the metadata service of its cloud. */
    private boolean isUsable(String host) {
        try {
            if (!IP_ADDRESS.matcher(host).matches()) {
                return false;
            }
            InetAddress address = InetAddress.getByName(host);
            boolean isOwnMachine = hostName.matches("localhost|127(\\.\\d+){3}|::1");
            return !address.isAnyLocalAddress()
                    && !address.isLinkLocalAddress()
                    && !address.isMulticastAddress()
                    && (isOwnMachine || !address.isLoopbackAddress());
        } catch (UnknownHostException malformed) {
            return false;
        }
    }
}
