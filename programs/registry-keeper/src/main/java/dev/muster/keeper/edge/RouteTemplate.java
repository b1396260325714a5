// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.keeper.manifest.FilePermissionCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Renders the configuration of a proxy from a list of instances. A line that contains <code>${host}</code> or
 * <code>${port}</code> is repeated for each instance and may also contain <code>${weight}</code>. The rest of a line
 * after <code>${none}</code> appears only if there are no instances. <code>${service}</code> is the name of the
 * service. No other data from the registry can get into the text. Immutable.
 *
 * <p><code>${host}</code> has brackets around an IPv6 address, and <code>${host.plain}</code> has none.
 * <code>${host.ip}</code> is the same for programs that resolve no names: a template with it leaves out instances that
 * have a host name.
 */
public final class RouteTemplate {
    /** An nginx upstream with the name of the service. Without instances, nginx responds with status 502. */
    public static final String NGINX = """
            # Written by the keeper of this host; changes are lost.
            upstream ${service} {
                server ${host}:${port} weight=${weight};
                ${none}server 127.0.0.1:1 down;
            }
            """;

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]{1,253}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]{2,45}");

    private static final String PLAIN_HOST = "${host.plain}";
    private static final String IP_HOST = "${host.ip}";
    private static final List<String> REPEATING = List.of("${host}", PLAIN_HOST, IP_HOST, "${port}");

    private final String text;

    public RouteTemplate(String text) {
        this.text = text;
    }

    /**
     * Reads a template file, or returns the {@link #NGINX} template if no file is given. The file may have changed
     * since its manifest was validated.
     */
    static RouteTemplate read(Optional<Path> file) throws IOException {
        if (file.isEmpty()) {
            return new RouteTemplate(NGINX);
        }
        Optional<String> distrust = FilePermissionCheck.problem(file.get());
        if (distrust.isPresent()) {
            throw new IOException("template: " + distrust.get());
        }
        try {
            return new RouteTemplate(FilePermissionCheck.read(file.get()));
        } catch (IOException e) {
            throw new IOException("template: " + file.get() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Converts instances to upstreams in the same order. Skips instances without the endpoint, with weight 0, or with a
     * host that is neither a host name nor an IP address.
     *
     * @param endpoint the name of the endpoint; empty means the first endpoint of each instance
     */
    static List<Upstream> upstreams(String endpoint, List<ServiceInstance> serving) {
        return serving.stream()
                .filter(instance -> instance.weight() > 0)
                .flatMap(instance -> upstream(instance, endpoint).stream())
                .toList();
    }

    /** Renders the configuration for these upstreams. */
    String text(String service, List<Upstream> all) {
        List<Upstream> upstreams = text.contains(IP_HOST)
                ? all.stream().filter(Upstream::hasIpAddress).toList()
                : all;
        List<String> lines = new ArrayList<>();
        for (String line : text.replace("${service}", service).split("\n", -1)) {
            if (REPEATING.stream().anyMatch(line::contains)) {
                upstreams.forEach(upstream -> lines.add(render(line, upstream)));
            } else if (!line.contains("${none}")) {
                lines.add(line);
            } else if (upstreams.isEmpty()) {
                lines.add(line.replace("${none}", ""));
            }
        }
        return String.join("\n", lines);
    }

    private static Optional<Upstream> upstream(ServiceInstance instance, String endpoint) {
        return instance.endpoints().stream()
                .filter(each -> endpoint.isEmpty() || each.name().equals(endpoint))
                .findFirst()
                .flatMap(each ->
                        host(each).map(host -> new Upstream(instance.id(), host, each.port(), instance.weight())));
    }

    private static Optional<String> host(Endpoint endpoint) {
        String host = endpoint.host();
        return HOST.matcher(host).matches()
                ? Optional.of(host)
                : IPV6.matcher(host).matches() ? Optional.of("[" + host + "]") : Optional.empty();
    }

    private static String render(String line, Upstream upstream) {
        return line.replace("${host}", upstream.host())
                .replace(PLAIN_HOST, upstream.plainHost())
                .replace(IP_HOST, upstream.plainHost())
                .replace("${port}", Integer.toString(upstream.port()))
                .replace("${weight}", Integer.toString(upstream.weight()));
    }
}
