// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files from which the keeper gets its variables. */
record KeeperVariables(LocalHost host) {
    static final String ENDPOINTS = "MUSTER_ENDPOINTS";

    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\s*(?:export\\s+)?([A-Za-z_]\\w*)=(.*)", Pattern.DOTALL);

    /** Returns the variables in a file, which may be missing. */
    static Map<String, String> in(Path file) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        OwnedFiles.read(file)
                .lines()
                .map(ASSIGNMENT::matcher)
                .filter(Matcher::matches)
                .forEach(line -> variables.put(
                        line.group(1), line.group(2).replaceAll("[\"']", "").strip()));
        return variables;
    }

    Map<String, String> all() throws IOException {
        Map<String, String> variables = in(host.path(HostFile.TLS_VARIABLES));
        variables.putAll(in(host.path(HostFile.VARIABLES)));
        return variables;
    }

    /** Returns an empty text for a variable that is not set. */
    String get(String name) throws IOException {
        return all().getOrDefault(name, "");
    }

    /** Returns the client endpoints of the nodes, with commas between them. */
    String endpoints() throws IOException {
        return get(ENDPOINTS).isEmpty()
                ? String.join(",", PeerLine.endpointsOf(NodeSettings.of(host).peers()))
                : get(ENDPOINTS);
    }

    private boolean namesAll(List<String> endpoints) throws IOException {
        return List.of(get(ENDPOINTS).split("[, ]", -1)).containsAll(endpoints);
    }

    /**
     * Sets MUSTER_ENDPOINTS for the keeper of a host for services. An existing value is kept if it contains all these
     * endpoints, because it may name further ones, such as those of a second site.
     */
    void useEndpoints(String endpoints) throws IOException {
        // systemd ignores a line that begins with "export".
        boolean isIgnored =
                host.systemd().runs() && lines().noneMatch(line -> line.strip().startsWith(ENDPOINTS + "="));
        if (isIgnored || !namesAll(List.of(endpoints.split(",", -1)))) {
            replace(without(Set.of(ENDPOINTS)) + ENDPOINTS + "=" + endpoints);
        }
    }

    /**
     * Makes the keeper find the nodes through the setting {@code peers}. MUSTER_ENDPOINTS, which a former host for
     * services has, takes precedence over that setting, so it is commented out unless it names all members.
     */
    void usePeers(List<PeerLine> members) throws IOException {
        if (!get(ENDPOINTS).isEmpty() && !namesAll(PeerLine.endpointsOf(members))) {
            replace(lines().map(line -> assigns(line, Set.of(ENDPOINTS))
                            ? "# With a node on this host, the keeper uses \"peers\" of muster.yaml.\n# " + line
                            : line)
                    .collect(Collectors.joining("\n")));
        }
    }

    /** Removes the tokens and the shared certificate from the variables of the keeper, and makes their file unreadable for services. */
    void removeCredentials() throws IOException {
        String note = "# The certificate of the keeper is in tls/environment.\n";
        String rest =
                without(Set.of("MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY", "MUSTER_TOKEN", "MUSTER_TOKEN_FILE"));
        host.silent().files().put(HostFile.VARIABLES, rest.contains(note) ? rest : rest + note);
        Path file = host.path(HostFile.VARIABLES);
        for (Path each : List.of(file, OwnedFiles.sibling(file, ".old"))) {
            if (Files.exists(each)) {
                OwnedFiles.setMode(each, HostFile.VARIABLES.ownership().mode());
            }
        }
    }

    private String without(Set<String> names) throws IOException {
        return lines().filter(line -> !assigns(line, names))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static boolean assigns(String line, Set<String> names) {
        Matcher assignment = ASSIGNMENT.matcher(line);
        return assignment.matches() && names.contains(assignment.group(1));
    }

    private Stream<String> lines() throws IOException {
        return OwnedFiles.read(host.path(HostFile.VARIABLES)).lines();
    }

    private void replace(String text) throws IOException {
        host.files().put(HostFile.VARIABLES, text);
    }
}
