// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.MusterClient;
import dev.muster.client.Permission;
import dev.muster.client.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a service may do in the registry. The name of its role has the prefix {@code service.}, which keeps the role apart from
 * built-in and shared roles, and marks the principal as that of a service. Immutable.
 *
 * @param name of the service, its principal and its certificate
 * @param adopts whether a principal that lacks the role may get it, and whether revoked access may be restored
 */
record ServiceAccess(String name, List<AccessRule> rules, boolean adopts) {
    static final String ROLE_PREFIX = "service.";
    private static final int MAX_NAME = 63 - ROLE_PREFIX.length();
    /** The principal names reserved for Muster, including those that {@code hosts.sh} may need for a host added later. */
    private static final Pattern OF_MUSTER = Pattern.compile("operator|anonymous|(keeper|backup)(\\..*)?");

    private static final Pattern NAME_OR_PREFIX = Pattern.compile("[A-Za-z0-9._-]+\\*?|\\*");

    /**
     * A placeholder that grants nothing useful. It is the only rule of a new role until its principal exists, because a role needs a rule.
     * A role with real rules and no principal indicates a revocation, so an interrupted admission must not leave that state.
     */
    private static final AccessRule UNFINISHED =
            new AccessRule(Set.of(Permission.READ), "unfinished-admission", "none");

    /** The role with all its rules, and whether the registry was changed. */
    record Result(AccessRole role, boolean changed) {}

    static ServiceAccess of(
            String name,
            String namespace,
            List<String> keyspaces,
            List<String> locks,
            boolean registers,
            boolean adopts) {
        if (name.length() > MAX_NAME || name.contains("=")) {
            throw CliException.invalid("'" + name + "'", "the name of a service, up to " + MAX_NAME + " characters");
        }
        var _ = CertificateOwners.parse(List.of(name));
        List<AccessRule> rules = new ArrayList<>(List.of(new AccessRule(Set.of(Permission.READ), namespace, "*")));
        if (registers) {
            rules.add(new AccessRule(Set.of(Permission.REGISTER), namespace, name));
        }
        keyspaces.forEach(keyspace -> rules.add(AccessRule.parse("numbers:*/" + pattern("--keyspace", keyspace))));
        locks.forEach(lock -> rules.add(AccessRule.parse("read,register:locks/" + pattern("--lock", lock))));
        return new ServiceAccess(name, rules, adopts);
    }

    private static String pattern(String option, String text) {
        if (!NAME_OR_PREFIX.matcher(text).matches()) {
            throw CliException.invalid(option + ": '" + text + "'", "one name, which may end with '*'");
        }
        return text.toLowerCase(Locale.ROOT);
    }

    /**
     * Creates the missing role, principal and rules, in an order that lets a retry finish the work. Changes nothing if the name is refused.
     */
    Result admit(MusterClient client, Consumer<String> messages) {
        AccessAdmin access = client.access();
        AccessList list = access.list();
        if (OF_MUSTER.matcher(name).matches()
                || client.cluster().members().stream()
                        .anyMatch(member -> member.node().equals(name))) {
            throw refusal("the name belongs to a node, a keeper, the backups or the operator");
        }
        Optional<Principal> principal = list.principals().stream()
                .filter(each -> each.name().equals(name))
                .findFirst();
        List<String> roles = principal.map(Principal::roles).orElse(List.of());
        requireNoPrivileges(list, roles);
        requireOwnRole(list);
        PrincipalProvisioner.requireFreeCertificate(name, list);
        if (!adopts && principal.isPresent() && !roles.contains(role())) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "principal " + name + " exists without the role " + role() + ", and nothing was changed (expected:"
                            + " a new name); if the principal is that of this service, run: muster access admit "
                            + name);
        }
        List<AccessRule> present = rulesOf(list, role()).stream()
                .filter(rule -> !rule.equals(UNFINISHED))
                .toList();
        // A role with rules but without a principal for the certificate means that access was revoked: a revocation
        // leaves the role behind, whereas restoring a backup from before the admission removes both.
        boolean wasRevoked =
                !present.isEmpty() && PrincipalProvisioner.ownerOf(name, list).isEmpty();
        if (wasRevoked && !adopts) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the access of " + name + " was revoked, and nothing was changed (expected: principal " + name
                            + " with its certificate, or no role " + role() + "); if no key of " + name
                            + " has leaked, run: muster access admit " + name);
        }
        AccessRole role = new AccessRole(
                role(),
                Stream.concat(present.stream(), rules.stream()).distinct().toList());
        boolean lacksRules = !present.containsAll(rules);
        if (present.isEmpty()) {
            access.setRole(new AccessRole(role(), List.of(UNFINISHED)));
        }
        new PrincipalProvisioner(access, messages).admit(List.of(new PrincipalProvisioner.Wanted(name, role())));
        if (lacksRules) {
            access.setRole(role);
        }
        if (wasRevoked) {
            messages.accept("warning: the access of " + name + " had been revoked, and each earlier certificate with"
                    + " this name is valid again; if one of their keys has leaked, run 'muster access delete " + name
                    + "' and admit another name");
        }
        return new Result(
                role,
                lacksRules
                        || !roles.contains(role())
                        || PrincipalProvisioner.ownerOf(name, list).isEmpty());
    }

    private String role() {
        return ROLE_PREFIX + name;
    }

    /** Refuses the admission if a role is privileged, because the certificate would give the service all rights of the principal. */
    private void requireNoPrivileges(AccessList list, List<String> roles) {
        Stream.concat(roles.stream(), Stream.of(role()))
                .filter(role -> Set.of("operator", "keeper", "backup").contains(role)
                        || rulesOf(list, role).stream()
                                .flatMap(rule -> rule.permissions().stream())
                                .anyMatch(Set.of(Permission.OPERATE, Permission.BACKUP)::contains))
                .findFirst()
                .ifPresent(role -> {
                    throw refusal(
                            "the role " + role + " would give it the rights of an operator, a keeper or a backup");
                });
    }

    private void requireOwnRole(AccessList list) {
        list.principals().stream()
                .filter(other -> !other.name().equals(name) && other.roles().contains(role()))
                .findFirst()
                .ifPresent(other -> {
                    throw refusal("principal " + other.name() + " has the role " + role()
                            + ", and would get the same rights");
                });
    }

    private static List<AccessRule> rulesOf(AccessList list, String role) {
        return list.roles().stream()
                .filter(each -> each.name().equals(role))
                .flatMap(each -> each.rules().stream())
                .toList();
    }

    private CliException refusal(String reason) {
        return new CliException(
                ExitCode.REFUSED,
                name + " is not admitted, and nothing was changed: " + reason
                        + " (expected: a name that only this service uses; see 'muster access ls')");
    }
}
