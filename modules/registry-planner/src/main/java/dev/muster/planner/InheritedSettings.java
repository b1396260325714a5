// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that a new node takes from the members of its cluster. Stateless. */
final class InheritedSettings {
    /** The script writes these, or they belong to one node. */
    private static final Pattern OWN =
            Pattern.compile("node|data|peers|advertise|config|insecure|cluster|standby|tls|tls\\.(mode|ca|cert|key)");

    private static final Pattern KEY = Pattern.compile("( *)([A-Za-z][\\w.-]*):(?: +(.*))?");
    private static final Pattern WITHOUT_COMMENT = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|(?<=\\S)#|[^#])*+");

    private InheritedSettings() {}

    /** Tells the script the lines for the settings and the manifest of new nodes, and the operator what they lack. */
    static void announce(Request request, Cluster cluster, PlanBuilder plan) {
        List<Host> members = cluster.survey().installed();
        // A node with another name is refused, and one without "standby" does not notice a takeover.
        List<String> settings = new ArrayList<>();
        request.clusterName().or(() -> first(members, "cluster")).ifPresent(name -> settings.add("cluster: " + name));
        first(members, "standby")
                .ifPresent(addresses -> settings.add(Stream.of(addresses.split(" +", -1))
                        .collect(Collectors.joining("\", \"", "standby: [\"", "\"]"))));
        if (!cluster.survey().fresh().isEmpty()) {
            List<String> omitted = new ArrayList<>();
            agreed(cluster, "setting", omitted).forEach((key, value) -> settings.add(key + ":" + value));
            List<String> variables = new ArrayList<>(List.of("environment:"));
            agreed(cluster, "manifest", omitted).forEach((key, value) -> {
                if (key.equals("environment")) {
                    variables.set(0, key + ":" + value);
                } else {
                    variables.add("  " + key.substring(key.indexOf('.') + 1) + ":" + value);
                }
            });
            if (!variables.equals(List.of("environment:"))) {
                plan.add(StepKind.MANIFEST_KEYS, variables);
            }
            if (!omitted.isEmpty()) {
                plan.say("the nodes differ in " + String.join(", ", omitted) + "; set these by hand on "
                        + PlanBuilder.names(cluster.survey().fresh()) + " if necessary");
            }
        }
        plan.add(StepKind.SETTINGS, settings.stream().flatMap(String::lines).toList());
    }

    private static Optional<String> first(List<Host> members, String key) {
        return members.stream().flatMap(host -> host.facts().find(key).stream()).findFirst();
    }

    /** Returns the entries of a file that all members have, except those that name the host of a member. */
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
                                            plain(entries.getOrDefault(key, "")).equals(plain(value)))) {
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

    private static String plain(String value) {
        return value.replaceAll("[\"'\\s]", "");
    }

    /** Reads lines of YAML, each behind a bar. Returns the text behind the colon of each key, with the dotted name of nested keys. */
    private static Map<String, String> entries(List<String> lines) {
        Map<String, String> entries = new LinkedHashMap<>();
        TreeMap<Integer, String> parents = new TreeMap<>();
        String last = "";
        for (String quoted : lines) {
            Matcher text = WITHOUT_COMMENT.matcher(quoted.replaceFirst("^\\|(\u00ef\u00bb\u00bf)?", ""));
            String line = text.lookingAt() ? text.group().stripTrailing() : "";
            Matcher key = KEY.matcher(line);
            boolean continuesValue = line.startsWith(" ") && isOpen(entries.getOrDefault(last, ""));
            if (key.matches() && !continuesValue) {
                parents.tailMap(key.group(1).length()).clear();
                parents.put(key.group(1).length(), key.group(2));
                last = String.join(".", parents.values());
                if (key.group(3) != null) {
                    entries.put(last, " " + key.group(3));
                }
            } else if (!line.isBlank() && !line.matches("---|\\.\\.\\.") && !last.isEmpty()) {
                entries.merge(last, "\n    " + line.strip(), String::concat);
            }
        }
        return entries;
    }

    /** Whether a mapping in braces goes on in the next line. */
    private static boolean isOpen(String value) {
        return value.strip().startsWith("{") && !value.endsWith("}");
    }
}
