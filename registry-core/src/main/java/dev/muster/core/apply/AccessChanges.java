// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.access.AccessControl.Identity;
import dev.muster.core.access.BuiltInRoles;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.ChangeAccessResponse;
import dev.muster.v1.Credential;
import dev.muster.v1.EventType;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Changes roles, principals and credentials. Stateless. */
final class AccessChanges {
    private static final int PERMISSION_PREFIX = "PERMISSION_".length();

    private AccessChanges() {}

    static CommandResult change(Draft draft, ChangeAccessRequest request) {
        draft.rules().access().change(request);
        AccessControl before = draft.access;
        String cause = switch (request.getChangeCase()) {
            case SET_ROLE -> setRole(draft, request.getSetRole());
            case DELETE_ROLE -> deleteRole(draft, request.getDeleteRole());
            case SET_PRINCIPAL -> setPrincipal(draft, request.getSetPrincipal());
            case DELETE_PRINCIPAL -> deletePrincipal(draft, request.getDeletePrincipal());
            case ADD_CREDENTIAL -> addCredential(draft, request.getAddCredential());
            case REVOKE_CREDENTIAL -> revokeCredential(draft, request.getRevokeCredential());
            case CHANGE_NOT_SET -> throw new IllegalStateException("a valid request contains a change");
        };
        if (before.hasOperator() && !draft.access.hasOperator()) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "after this change nobody could change the cluster any more (expected: a principal with a"
                            + " credential and the role 'operator'); create one first");
        }
        if (before.fingerprint() != draft.access.fingerprint()) {
            draft.emit(EventType.EVENT_TYPE_ACCESS_CHANGED, cause);
        }
        return CommandResult.of(Result.newBuilder()
                .setChangeAccess(ChangeAccessResponse.newBuilder().setHeader(draft.header()))
                .build());
    }

    private static String setRole(Draft draft, AccessRole role) {
        if (BuiltInRoles.get(role.getName()) != null) {
            throw Rejection.invalid("role.name", role.getName(), "another name; this role is built in");
        }
        checkLimit("roles", draft.access.role(role.getName()), draft.access.roleCount(), Limits.MAX_ROLES);
        draft.access = draft.access.with(role);
        return "role " + role.getName() + " allows " + describe(role);
    }

    private static String deleteRole(Draft draft, String name) {
        for (Principal principal : draft.access.principals()) {
            if (principal.getRolesList().contains(name)) {
                throw Rejection.of(
                        Reason.REASON_CONFLICT,
                        "role " + name + " is assigned to principal " + principal.getName()
                                + "; remove it there first");
            }
        }
        draft.access = draft.access.withoutRole(name);
        return "role " + name + " was deleted";
    }

    private static String setPrincipal(Draft draft, Principal principal) {
        for (String role : principal.getRolesList()) {
            if (draft.access.role(role) == null) {
                throw Rejection.of(Reason.REASON_NOT_FOUND, "role " + role + " does not exist; create it first");
            }
        }
        Principal before = draft.access.principal(principal.getName());
        checkLimit("principals", before, draft.access.principalCount(), Limits.MAX_PRINCIPALS);
        draft.access = draft.access.with(
                before == null
                        ? principal
                        : before.toBuilder()
                                .clearRoles()
                                .addAllRoles(principal.getRolesList())
                                .build());
        return "principal " + principal.getName() + " has "
                + (principal.getRolesCount() == 0
                        ? "no role"
                        : "the roles " + String.join(", ", principal.getRolesList()));
    }

    private static String deletePrincipal(Draft draft, String name) {
        draft.access = draft.access.withoutPrincipal(name);
        return "principal " + name + " was deleted";
    }

    private static String addCredential(Draft draft, PrincipalCredential request) {
        Principal principal = requirePrincipal(draft, request);
        Credential credential = request.getCredential();
        if (principal.getName().equals(AccessControl.ANONYMOUS)) {
            throw Rejection.invalid("credential.principal", principal.getName(), "another principal; it has none");
        }
        Identity known = draft.access.identityOf(credential);
        int index = indexOf(principal, credential.getId());
        if (known != null
                && !(known.principal().equals(principal.getName())
                        && known.credential().equals(credential))) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "the token or certificate belongs to principal " + known.principal() + "; use another one");
        }
        if (index >= 0 && !principal.getCredentials(index).equals(credential)) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "principal " + principal.getName() + " has a credential " + credential.getId()
                            + "; revoke it first, or use another id");
        }
        if (index < 0) {
            if (principal.getCredentialsCount() >= Limits.MAX_CREDENTIALS_PER_PRINCIPAL) {
                throw Rejection.limit(
                        "credentials of principal " + principal.getName(),
                        Limits.MAX_CREDENTIALS_PER_PRINCIPAL,
                        "revoke unused ones");
            }
            draft.access = draft.access.with(
                    principal.toBuilder().addCredentials(credential).build());
        }
        return "credential " + credential.getId() + " of principal " + principal.getName() + " was added";
    }

    private static String revokeCredential(Draft draft, PrincipalCredential request) {
        Principal principal = requirePrincipal(draft, request);
        String id = request.getCredential().getId();
        int index = indexOf(principal, id);
        if (index >= 0) {
            draft.access = draft.access.with(
                    principal.toBuilder().removeCredentials(index).build());
        }
        return "credential " + id + " of principal " + principal.getName() + " was revoked";
    }

    private static Principal requirePrincipal(Draft draft, PrincipalCredential request) {
        Principal principal = draft.access.principal(request.getPrincipal());
        if (principal == null) {
            throw Rejection.of(
                    Reason.REASON_NOT_FOUND,
                    "principal " + request.getPrincipal() + " does not exist; create it first");
        }
        return principal;
    }

    private static int indexOf(Principal principal, String credentialId) {
        for (int i = 0; i < principal.getCredentialsCount(); i++) {
            if (principal.getCredentials(i).getId().equals(credentialId)) {
                return i;
            }
        }
        return -1;
    }

    private static void checkLimit(String what, @Nullable Object existing, int count, int max) {
        if (existing == null && count >= max) {
            throw Rejection.limit(what, max, "delete unused ones");
        }
    }

    private static String describe(AccessRole role) {
        StringJoiner rules = new StringJoiner("; ");
        for (AccessRule rule : role.getRulesList()) {
            StringJoiner permissions = new StringJoiner(", ");
            for (Permission permission : rule.getPermissionsList()) {
                permissions.add(permission.name().substring(PERMISSION_PREFIX));
            }
            rules.add(permissions + " on " + rule.getNamespace() + "/" + rule.getName());
        }
        return rules.toString();
    }
}
