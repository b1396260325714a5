// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import com.google.gson.JsonPrimitive;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlDocument;
import dev.muster.planner.step.Declaration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that a new node takes from the members of its cluster. Stateless. */
final class InheritedSettings {
    /** The settings that are not inherited, because the command writes them or they are specific to one node. */
    private static final Pattern OWN =
            Pattern.compile("node|data|peers|advertise|config|insecure|cluster|standby|tls|tls\\.(mode|ca|cert|key)");

    /** A value that YAML reads as the same text without quotes. */
    private static final Pattern PLAIN = Pattern.compile("[\\w/][\\w./=+-]*(:[\\w./=+-]+)*");

    private static final Pattern KEY = Pattern.compile("[A-Za-z_][\\w.-]*");
    private static final String VARIABLES = "environment.";

    private InheritedSettings() {}

    /**
     * Adds the steps that declare the inherited lines for the settings and the manifest of new nodes, and tells the
     * operator which settings are not inherited because the members differ in them.
     */
    static void announce(Request request, Cluster cluster, PlanBuilder plan) {
        List<Host> members = cluster.survey().installed();
        // Always passes on "cluster" and "standby": a node with another cluster name is refused, and one without
        // "standby" does not notice a takeover.
        List<String> settings = new ArrayList<>();
        request.clusterName()
                .or(() -> first(members, "cluster"))
                .ifPresent(name -> settings.add("cluster: " + written(name)));
        first(members, "standby")
                .ifPresent(addresses -> settings.add(Stream.of(addresses.split(" +", -1))
                        .map(InheritedSettings::quoted)
                        .collect(Collectors.joining(", ", "standby: [", "]"))));
        if (!cluster.survey().fresh().isEmpty()) {
            List<String> omitted = new ArrayList<>();
            agreed(cluster, "setting", omitted).forEach((key, value) -> settings.add(key + ": " + value));
            List<String> variables = new ArrayList<>(List.of("environment:"));
            agreed(cluster, "manifest", omitted).forEach((key, value) -> {
                if (key.startsWith(VARIABLES)) {
                    variables.add("  " + key.substring(VARIABLES.length()) + ": " + value);
                }
            });
            if (variables.size() > 1) {
                plan.add(new Declaration.ManifestKeys(variables));
            }
            if (!omitted.isEmpty()) {
                plan.say("the nodes differ in " + String.join(", ", omitted) + "; set these by hand on "
                        + PlanBuilder.names(cluster.survey().fresh()) + " if necessary");
            }
        }
        plan.add(new Declaration.Settings(settings));
    }

    private static Optional<String> first(List<Host> members, String key) {
        return members.stream().flatMap(host -> host.facts().find(key).stream()).findFirst();
    }

    /**
     * Returns the entries of a file on which all members agree, and adds the keys of the others to {@code omitted}.
     * With a single member, an entry whose value names that member's host is omitted too.
     */
    private static Map<String, String> agreed(Cluster cluster, String file, List<String> omitted) {
        List<Host> members = cluster.survey().installed();
        List<Map<String, String>> files =
                members.stream().map(host -> entries(host.facts().all(file))).toList();
        Map<String, String> agreed = new LinkedHashMap<>();
        files.stream()
                .flatMap(entries -> entries.keySet().stream())
                .distinct()
                .filter(OWN.asMatchPredicate().negate())
                .forEach(key -> {
                    String value = files.get(0).getOrDefault(key, "");
                    boolean isLocal =
                            members.size() == 1 && names(value, cluster.memberOn(members.get(0)), members.get(0));
                    if (!isLocal
                            && files.stream()
                                    .allMatch(entries ->
                                            entries.getOrDefault(key, "").equals(value))) {
                        agreed.put(key, value);
                    } else if (!key.equals("bootstrap")) {
                        omitted.add(key);
                    }
                });
        return agreed;
    }

    private static boolean names(String value, PeerEntry member, Host host) {
        return Stream.concat(Stream.of(member.place(), host.name()), host.facts().words("addresses").stream())
                .anyMatch(value::contains);
    }

    /** Parses YAML lines that are each prefixed with a vertical bar. Returns the normalized values by their dotted keys. */
    private static Map<String, String> entries(List<String> lines) {
        Map<String, String> entries = new LinkedHashMap<>();
        try {
            YamlDocument file = YamlDocument.parse(lines.stream()
                    .map(line -> line.replaceFirst("^\\|", "") + "\n")
                    .collect(Collectors.joining()));
            for (String key :
                    file.names().stream().filter(KEY.asMatchPredicate()).toList()) {
                entries.put(
                        key,
                        file.isList(key)
                                ? file.values(key).stream()
                                        .map(InheritedSettings::written)
                                        .collect(Collectors.joining(", ", "[", "]"))
                                : written(file.value(key)));
            }
        } catch (UnreadableFileException e) {
            // A host reports the damage of its own file. Nothing is inherited from it.
        }
        return entries;
    }

    private static String written(String value) {
        return PLAIN.matcher(value).matches() ? value : quoted(value);
    }

    private static String quoted(String value) {
        return new JsonPrimitive(value).toString();
    }
}
