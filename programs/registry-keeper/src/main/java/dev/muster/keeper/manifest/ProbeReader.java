// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.ValueParsers;
import dev.muster.config.check.FailureThreshold;
import dev.muster.config.document.Section;
import dev.muster.keeper.manifest.Manifest.Probe;
import dev.muster.keeper.manifest.Manifest.Target;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the probes of a manifest. Not thread-safe. */
final class ProbeReader {
    private static final Pattern GRPC_SERVICE = Pattern.compile("[A-Za-z0-9_.-]{0,100}");

    private final CommandReader commands;

    ProbeReader(CommandReader commands) {
        this.commands = commands;
    }

    Optional<Probe> probe(Section top, String key) {
        return top.section(key).flatMap(section -> {
            List<Target> targets = Stream.of(tcp(section), http(section), grpc(section), exec(section))
                    .flatMap(Optional::stream)
                    .toList();
            FailureThreshold threshold = section.get("failures", FailureThreshold.DEFAULT, FailureThreshold::parse);
            Duration every = section.get(
                    "every", Duration.ofMillis(500), ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY));
            Duration timeout = section.get(
                    "timeout", Duration.ofSeconds(1), ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY));
            if (section.has("headers") && !section.has("http")) {
                section.addProblem("headers", "not possible here (expected: only in a probe with http)");
            }
            section.reportUnknownKeys();
            if (targets.size() != 1) {
                top.addProblem(key, targets.size() + " targets (expected: one of tcp, http, grpc, exec)");
                return Optional.empty();
            }
            return Optional.of(new Probe(targets.get(0), every, timeout, threshold.failures(), threshold.window()));
        });
    }

    private Optional<Target> tcp(Section section) {
        return section.find("tcp", Function.identity()).map(address -> {
            String[] hostAndPort = hostAndPort(section, "tcp", address);
            return new Target.Tcp(hostAndPort[0], hostAndPort[1]);
        });
    }

    private Optional<Target> grpc(Section section) {
        return section.find("grpc", Function.identity()).map(text -> {
            String[] parts = text.split("/", 2);
            String[] hostAndPort = hostAndPort(section, "grpc", parts[0]);
            String service = parts.length == 1 ? "" : parts[1];
            if (!GRPC_SERVICE.matcher(service).matches()) {
                section.addProblem("grpc", text + " (expected: host:port, or host:port/package.Service)");
            }
            return new Target.Grpc(hostAndPort[0], hostAndPort[1], service);
        });
    }

    private String[] hostAndPort(Section section, String key, String address) {
        commands.checkAddress(section, key, address);
        // Split the address here and not with the common host:port parser, because it can still contain ${port.NAME}.
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        if (colon <= 0 || !(port.startsWith("${") || port.matches("[0-9]{1,5}"))) {
            section.addProblem(key, address + " (expected: host:port, for instance 127.0.0.1:${port.http})");
        }
        return new String[] {address.substring(0, Math.max(colon, 0)), port};
    }

    private Optional<Target> http(Section section) {
        return section.find("http", Function.identity()).map(url -> {
            commands.checkAddress(section, "http", url);
            if (!isHttp(url.replaceAll("\\$\\{[^}]*}", "1"))) {
                section.addProblem(
                        "http", url + " (expected: a URL, for instance http://127.0.0.1:${port.http}/health)");
            }
            return new Target.Http(url, ProbeHeaders.read(section, commands));
        });
    }

    private Optional<Target> exec(Section section) {
        List<String> argv = commands.argv(section, "exec");
        return argv.isEmpty() ? Optional.empty() : Optional.of(new Target.Exec(argv));
    }

    /**
     * Whether this is an HTTP or HTTPS URL with a host. Underscores are replaced first, because {@link URI} finds no
     * host if the host name has one, although connections to such a host work.
     */
    private static boolean isHttp(String url) {
        try {
            URI uri = URI.create(url.replace('_', 'a'));
            return uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
