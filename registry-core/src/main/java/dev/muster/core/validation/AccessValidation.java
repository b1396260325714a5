// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.Credential;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;

/**
 * Validates requests about access control, as far as that is possible without the registry's state; see {@link Validation}. Immutable,
 * thus thread-safe.
 */
public final class AccessValidation {
    private static final int TOKEN_HASH_BYTES = 32;

    private final Validation rules;

    AccessValidation(Validation rules) {
        this.rules = rules;
    }

    public void change(ChangeAccessRequest request) {
        rules.rejectUnknownFields(request, "change_access");
        switch (request.getChangeCase()) {
            case SET_ROLE -> role(request.getSetRole());
            case DELETE_ROLE -> name("delete_role", request.getDeleteRole());
            case SET_PRINCIPAL -> principal(request.getSetPrincipal());
            case DELETE_PRINCIPAL -> name("delete_principal", request.getDeletePrincipal());
            case ADD_CREDENTIAL -> newCredential(request.getAddCredential());
            case REVOKE_CREDENTIAL -> credentialId(request.getRevokeCredential());
            case CHANGE_NOT_SET -> throw Rejection.invalid("change", "", "a role, a principal or a credential");
        }
    }

    private void role(AccessRole role) {
        rules.rejectUnknownFields(role, "role");
        name("role.name", role.getName());
        int count = role.getRulesCount();
        if (count < 1 || count > Limits.MAX_RULES_PER_ROLE) {
            throw Rejection.invalid("role.rules", count, "1 to " + Limits.MAX_RULES_PER_ROLE);
        }
        for (int i = 0; i < count; i++) {
            rule("role.rules[" + i + "]", role.getRules(i));
        }
    }

    private void rule(String field, AccessRule rule) {
        rules.rejectUnknownFields(rule, field);
        pattern(field + ".namespace", rule.getNamespace());
        pattern(field + ".name", rule.getName());
        if (rule.getPermissionsCount() == 0 || rule.getPermissionsCount() > Permission.values().length) {
            throw Rejection.invalid(field + ".permissions", rule.getPermissionsCount(), "at least one, each once");
        }
        for (Permission permission : rule.getPermissionsList()) {
            if (!isGrantable(permission)) {
                throw Rejection.invalid(
                        field + ".permissions",
                        permission.name(),
                        "READ, REGISTER, NUMBERS, EVENTS, BACKUP or OPERATE");
            }
        }
    }

    private static boolean isGrantable(Permission permission) {
        return switch (permission) {
            case PERMISSION_READ,
                    PERMISSION_REGISTER,
                    PERMISSION_NUMBERS,
                    PERMISSION_EVENTS,
                    PERMISSION_BACKUP,
                    PERMISSION_OPERATE -> true;
            case PERMISSION_UNSPECIFIED, PERMISSION_PUBLIC, PERMISSION_CONNECT, PERMISSION_NODE, UNRECOGNIZED -> false;
        };
    }

    private static void pattern(String field, String pattern) {
        if (!TextRules.isNamePattern(pattern, Limits.MAX_NAME_CHARS)) {
            throw Rejection.invalid(field, pattern, "a name in lower case, the start of one with '*', or '*' for all");
        }
    }

    private void principal(Principal principal) {
        rules.rejectUnknownFields(principal, "principal");
        name("principal.name", principal.getName());
        if (principal.getRolesCount() > Limits.MAX_ROLES_PER_PRINCIPAL) {
            throw Rejection.invalid(
                    "principal.roles", principal.getRolesCount(), "at most " + Limits.MAX_ROLES_PER_PRINCIPAL);
        }
        for (String role : principal.getRolesList()) {
            name("principal.roles", role);
        }
        if (principal.getCredentialsCount() > 0) {
            throw Rejection.invalid(
                    "principal.credentials", principal.getCredentialsCount(), "none; add credentials separately");
        }
    }

    private void newCredential(PrincipalCredential request) {
        credentialId(request);
        Credential credential = request.getCredential();
        switch (credential.getProofCase()) {
            case TOKEN_HASH -> {
                if (credential.getTokenHash().size() != TOKEN_HASH_BYTES) {
                    throw Rejection.invalid(
                            "credential.token_hash",
                            credential.getTokenHash().size() + " bytes",
                            "the SHA-256 hash of a token, " + TOKEN_HASH_BYTES + " bytes");
                }
            }
            case CERTIFICATE -> {
                if (credential.getCertificate().isEmpty()) {
                    throw Rejection.invalid("credential.certificate", "", "the common name of a certificate");
                }
                TextRules.checkText("credential.certificate", credential.getCertificate(), Limits.MAX_LABEL_CHARS);
            }
            case PROOF_NOT_SET -> throw Rejection.invalid("credential", "", "a token hash or a certificate name");
        }
        if (credential.getExpiresMillis() < 0 || credential.getExpiresMillis() > Limits.MAX_CLOCK_MILLIS) {
            throw Rejection.invalid(
                    "credential.expires_millis", credential.getExpiresMillis(), "0 to " + Limits.MAX_CLOCK_MILLIS);
        }
    }

    private void credentialId(PrincipalCredential request) {
        rules.rejectUnknownFields(request, "credential");
        rules.rejectUnknownFields(request.getCredential(), "credential");
        name("credential.principal", request.getPrincipal());
        name("credential.id", request.getCredential().getId());
    }

    private static void name(String field, String name) {
        TextRules.checkName(field, name, Limits.MAX_SHORT_NAME_CHARS);
    }
}
