// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.Principal;
import dev.muster.config.system.SystemNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates and deletes the principals of hosts and services. Each method can be repeated after an interruption. Not thread-safe. */
public final class PrincipalProvisioner {
    /**
     * The role for {@code muster notify}. It is created on demand and not built in, because the built-in roles are fixed by the
     * feature level.
     */
    private static final AccessRole NOTIFIER = new AccessRole(
            SystemNames.NOTIFIER_ROLE,
            List.of(AccessRule.parse("read:*/*"), AccessRule.parse("register:muster/notifier")));

    private final AccessAdmin access;
    private final Consumer<String> messages;

    /** A principal with a role. Its certificate has the same name. */
    public record Wanted(String name, String role) {
        public static Wanted parse(String word) {
            String[] sides = word.split("=", -1);
            if (sides.length != 2 || sides[0].isEmpty() || sides[1].isEmpty()) {
                throw CliException.invalid("'" + word + "'", "NAME=ROLE, for instance keeper.alpha=keeper");
            }
            return new Wanted(requireNotAnonymous(sides[0]), sides[1]);
        }
    }

    public PrincipalProvisioner(AccessAdmin access, Consumer<String> messages) {
        this.access = access;
        this.messages = messages;
    }

    /** Returns the principal that a certificate with this common name identifies. */
    public static Optional<Principal> ownerOf(String certificate, AccessList list) {
        return list.principals().stream()
                .filter(principal -> principal.credentials().stream()
                        .anyMatch(credential -> credential.certificate().equals(Optional.of(certificate))))
                .findFirst();
    }

    /**
     * Creates the principals, and adds their roles and certificates, where these are missing. Changes nothing if one of the
     * certificates already identifies another principal.
     */
    public void admit(List<Wanted> wanted) {
        AccessList list = access.list();
        wanted.forEach(each -> requireFreeCertificate(each.name(), list));
        if (wanted.stream().anyMatch(each -> each.role().equals(NOTIFIER.name()))
                && list.roles().stream().noneMatch(role -> role.name().equals(NOTIFIER.name()))) {
            access.setRole(NOTIFIER);
        }
        wanted.forEach(this::admit);
        if (list.open()) {
            messages.accept("warning: access is open, so every caller may do everything, whatever its role;"
                    + " 'muster access restrict' limits access to principals with a role");
        }
    }

    public void dismiss(List<String> names) {
        names.forEach(PrincipalProvisioner::requireNotAnonymous);
        access.list().principals().stream()
                .map(Principal::name)
                .filter(names::contains)
                .forEach(access::deletePrincipal);
    }

    /** Adds the role and the certificate if they are missing. Rereads the roles just before replacing them, so that none is lost. */
    private void admit(Wanted wanted) {
        AccessList list = access.list();
        List<String> roles = new ArrayList<>();
        list.principals().stream()
                .filter(principal -> principal.name().equals(wanted.name()))
                .forEach(principal -> roles.addAll(principal.roles()));
        if (!roles.contains(wanted.role())) {
            roles.add(wanted.role());
            access.setPrincipal(wanted.name(), roles);
        }
        if (ownerOf(wanted.name(), list).isEmpty()) {
            access.addCertificate(wanted.name(), wanted.name());
        }
    }

    static void requireFreeCertificate(String name, AccessList list) {
        Optional<String> other = ownerOf(name, list).map(Principal::name).filter(owner -> !owner.equals(name));
        if (other.isPresent()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the certificate " + name + " identifies principal " + other.get() + " (expected: principal " + name
                            + ", or none); if nothing uses it, run: muster access revoke " + other.get() + " " + name);
        }
    }

    /** Rejects the anonymous principal, because creating it restricts access and deleting it opens the cluster. */
    private static String requireNotAnonymous(String name) {
        if (name.equals(AccessAdmin.ANONYMOUS)) {
            throw CliException.invalid("'" + name + "'", "the name of a principal with credentials");
        }
        return name;
    }
}
