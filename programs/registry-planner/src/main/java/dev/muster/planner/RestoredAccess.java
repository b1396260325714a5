// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.system.SystemNames;
import dev.muster.planner.step.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Warns of the certificates in the TLS directory that a restored cluster does not admit. It grants no access itself,
 * because it cannot tell why the backup lacks a principal: the principal may have been admitted after the backup, or
 * its access may have been revoked. For one plan.
 */
final class RestoredAccess {
    private static final String CERTIFICATE = ".pem";

    /**
     * Matches a line {@code FILE:KEYSPACE} in which a host reports a keyspace of a service. Only the characters of a
     * name are accepted, because the keyspace becomes part of a command that is suggested to the operator.
     */
    private static final Pattern NOTE =
            Pattern.compile("/etc/muster/deployed/([^/]+)/keyspaces:([a-zA-Z0-9][a-zA-Z0-9._-]*\\*?)");

    private final TlsDirectorySnapshot folder;
    private final List<Host> hosts;
    private final Facts access;
    private final Map<String, Facts> notes;

    private RestoredAccess(TlsDirectorySnapshot folder, List<Host> hosts, Facts access, Map<String, Facts> notes) {
        this.folder = folder;
        this.hosts = hosts;
        this.access = access;
        this.notes = notes;
    }

    /** Asks the cluster, which has to serve, and returns the warnings. The first of the {@code hosts} has a node. */
    static List<String> check(PlannerInput input, List<Host> hosts, PlanBuilder plan) {
        TlsDirectorySnapshot folder = input.folder();
        if (input.request().dryRun() || clients(folder).isEmpty()) {
            return List.of();
        }
        Host node = hosts.get(0);
        List<String> destinations = hosts.stream().map(Host::destination).toList();
        Facts access = plan.ask(AnswerTopic.ACCESS, destinations, new Question.AskAccess())
                .getOrDefault(node.destination(), Facts.NONE);
        if (!access.has("complete")) {
            return List.of(
                    "warning: it is unknown whether the restored cluster admits " + String.join(" ", clients(folder))
                            + ", because " + node + " could not list the access: "
                            + String.join(" ", access.all("error")).strip()
                            + ". Look for them in \"muster access ls\" before the next deployment");
        }
        return access.has("open")
                ? List.of()
                : new RestoredAccess(folder, hosts, access, input.about(AnswerTopic.KEYSPACES)).warnings();
    }

    /** Returns the certificates that a service could have. The script admits those of keepers, backups and notifiers by itself. */
    private static List<String> clients(TlsDirectorySnapshot folder) {
        return folder.files().stream()
                .filter(file -> file.endsWith(CERTIFICATE))
                .map(file -> file.substring(0, file.length() - CERTIFICATE.length()))
                .filter(Service.NAME.asMatchPredicate())
                .filter(name -> !folder.nodes().containsKey(name) && !name.startsWith(SystemNames.NOTIFIER_ROLE + "."))
                .sorted()
                .toList();
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String name : clients(folder)) {
            boolean isAdmitted = access.all("admitted").contains(name);
            if (!folder.isOfService(name)) {
                if (!isAdmitted) {
                    others.add(name);
                }
            } else if (!isAdmitted) {
                warnings.add("warning: the restored cluster does not admit the service " + name
                        + ", which therefore misses the changes of other services" + remedy(name));
            } else if (!keyspaces(name).stream().allMatch(keyspace -> mayUse(name, keyspace))) {
                warnings.add("warning: the restored cluster does not admit the service " + name
                        + " to all its keyspaces" + remedy(name));
            }
        }
        if (!others.isEmpty()) {
            warnings.add("warning: the restored cluster does not admit these certificates in " + folder.path()
                    + ", which are not from \"muster deploy\": " + String.join(" ", others)
                    + ". For a service whose access was not revoked, repeat its \"muster access admit NAME\"");
        }
        return warnings;
    }

    private String remedy(String service) {
        List<String> unknown = folder.hostsOf(service).stream()
                .filter(name -> hosts.stream()
                        .noneMatch(host ->
                                host.name().equals(name) && notesOf(host).has("answered")))
                .sorted()
                .toList();
        return (unknown.isEmpty()
                        ? ""
                        : ". Its keyspaces on " + String.join(" ", unknown)
                                + " are unknown, so add a --keyspace for each")
                + ". Unless that access was revoked, run before the next deployment: muster access admit " + service
                + " --no-issue"
                + keyspaces(service).stream()
                        .map(keyspace -> " --keyspace " + (keyspace.endsWith("*") ? "'" + keyspace + "'" : keyspace))
                        .collect(Collectors.joining());
    }

    /**
     * Returns the keyspaces that hosts have recorded for the service. Trusts only hosts with a deployment record in the TLS directory,
     * because a compromised host could name any service.
     */
    private List<String> keyspaces(String service) {
        return hosts.stream()
                .filter(host -> folder.hasDeployed(service, host))
                .flatMap(host -> notesOf(host).lines().stream())
                .map(NOTE::matcher)
                .filter(Matcher::matches)
                .filter(note -> note.group(1).equals(service))
                .map(note -> note.group(2).toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .toList();
    }

    private Facts notesOf(Host host) {
        return notes.getOrDefault(host.destination(), Facts.NONE);
    }

    private boolean mayUse(String service, String keyspace) {
        return access.all("numbers " + service).stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? keyspace.startsWith(pattern.substring(0, pattern.length() - 1))
                        : keyspace.equals(pattern));
    }
}
