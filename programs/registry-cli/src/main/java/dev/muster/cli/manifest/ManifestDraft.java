// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import dev.muster.cli.context.CliException;
import dev.muster.cli.output.YamlText;
import dev.muster.hosts.ServiceTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Collects what is known about a program, and prints its manifest. Only the manifest's {@code folder} may depend on where the program
 * is, because {@code muster deploy} replaces that line. Not thread-safe.
 */
public final class ManifestDraft {
    static final String HTTP = "http";
    static final String GRPC = "grpc";

    /** The maximum length of a service name. It leaves room for the host name in the id, and is accepted by {@code muster access admit}. */
    private static final int MAX_NAME = 55;

    private static final Pattern NAME = Pattern.compile("[a-z0-9]+([._-][a-z0-9]+)*");

    private final Path folder;
    private final List<String> argv;
    private final List<String> comments = new ArrayList<>();
    private final Map<String, String> environment = new LinkedHashMap<>();

    /** The protocol of each endpoint, by endpoint name. */
    private final Map<String, String> endpoints = new LinkedHashMap<>();

    private String service;
    private String namespace = "";
    private List<String> hosts = List.of();
    private Optional<String> healthUrl = Optional.empty();

    /** {@code argv} may contain variables of the keeper. {@code title} is the text from which the name of the service is derived. */
    ManifestDraft(Path folder, List<String> argv, String title) {
        this.folder = folder;
        this.argv = new ArrayList<>(argv);
        this.service = nameFrom(title);
    }

    static String port(String endpoint) {
        return "${port." + endpoint + "}";
    }

    static String nameFrom(String title) {
        return title.toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9._-]", "-")
                .replaceAll("[^a-z0-9]{2,}", "-")
                .replaceAll("^[^a-z0-9]|[^a-z0-9]$", "");
    }

    /** Returns the path unchanged. Rejects one that the keeper would expand as a variable. */
    static String literal(String path) {
        if (path.contains("${")) {
            throw CliException.invalid(path + ": contains ${, which begins a variable in manifests", "another name");
        }
        return path;
    }

    String service() {
        return service;
    }

    void service(String name) {
        service = name;
    }

    void namespace(String name) {
        namespace = name;
    }

    /** Sets the hosts, as SSH destinations, to which {@code muster deploy} deploys the service. */
    public ManifestDraft onHosts(List<String> destinations) {
        for (String host : destinations) {
            if (!ServiceTarget.isDestination(host)) {
                throw CliException.invalid(
                        "--hosts: '" + host + "'", "destinations for ssh, such as delta,ops@epsilon");
            }
        }
        hosts = List.copyOf(destinations);
        return this;
    }

    void argument(String argument) {
        argv.add(argument);
    }

    void variable(String name, String value) {
        environment.put(name, value);
    }

    void comment(String sentence) {
        comments.add(sentence);
    }

    void endpoint(String name, String protocol) {
        endpoints.put(name, protocol);
    }

    /** The URL below which Actuator has {@code readiness} and {@code liveness}. */
    void health(String url) {
        healthUrl = Optional.of(url);
    }

    /** Sets {@code HOST} and {@code PORT}, and adds an endpoint. For an unknown program, which is assumed to follow this convention. */
    void listenAtPortVariable(String endpoint) {
        variable("HOST", "0.0.0.0");
        variable("PORT", port(endpoint));
        endpoint(endpoint, endpoint);
        comment("The program has to listen at PORT, on all addresses.");
    }

    /** Returns the manifest, without a final newline. */
    public String text() {
        List<String> lines = new ArrayList<>();
        lines.add("# A manifest for the keeper, from \"muster keeper init\". docs/reference/manifest.md has all keys.");
        comments.forEach(comment -> lines.add("# " + comment));
        if (!hosts.isEmpty()) {
            lines.add(hosts.stream().map(YamlText::value).collect(Collectors.joining(", ", "hosts: [", "]")));
        }
        lines.add("argv:");
        argv.forEach(argument -> lines.add("  - " + YamlText.value(argument)));
        lines.add("folder: " + YamlText.value(literal(folder.toString())));
        if (!environment.isEmpty()) {
            lines.add("environment:");
            environment.forEach((name, value) -> lines.add("  " + name + ": " + YamlText.value(value)));
        }
        if (!endpoints.isEmpty()) {
            addListing(lines);
            addProbes(lines);
        }
        lines.add("trial: 10s");
        return String.join("\n", lines);
    }

    private void addListing(List<String> lines) {
        if (service.length() > MAX_NAME || !NAME.matcher(service).matches()) {
            throw CliException.invalid(
                    "the name of the service: '" + service + "'",
                    "--name with up to " + MAX_NAME + " of a-z and 0-9, and single '.', '_' or '-' between them");
        }
        lines.add("register:");
        if (!namespace.isEmpty()) {
            lines.add("  namespace: " + YamlText.value(namespace));
        }
        lines.add("  service: " + service);
        lines.add("  id: " + service + "-${host}");
        lines.add("  endpoints:");
        endpoints.forEach((name, protocol) -> lines.add("    " + name + ": {host: \"${address}\", port: auto"
                + (protocol.equals(name) ? "" : ", protocol: " + protocol) + "}"));
    }

    private void addProbes(List<String> lines) {
        if (!endpoints.containsKey(HTTP)) {
            lines.add(
                    "# An open port proves little. If the server has the health service of gRPC, prefer {grpc: \"127.0.0.1:"
                            + port(GRPC) + "\", ...}");
        } else if (healthUrl.isEmpty()) {
            lines.add("# An open port proves little. Prefer a path of the program: {http: \"http://127.0.0.1:"
                    + port(HTTP) + "/health\", ...}");
        }
        lines.add("ready: {" + target("readiness") + ", every: 1s, timeout: 5s, failures: 3}");
        lines.add("alive: {" + target("liveness") + ", every: 5s, timeout: 10s, failures: 3}");
        lines.add("start: 3m");
    }

    private String target(String group) {
        return healthUrl
                .map(url -> "http: " + YamlText.value(url + "/" + group))
                .orElse("tcp: \"*:" + port(endpoints.containsKey(HTTP) ? HTTP : GRPC) + "\"");
    }
}
