// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.access;

import dev.muster.core.collect.OrderedMap;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.Permission;
import org.jspecify.annotations.Nullable;

/** The roles that every cluster has. They cannot be changed. Their table in docs/reference/roles.md is generated. */
public final class BuiltInRoles {
    private static final String ALL = "*";

    private static final OrderedMap<String, AccessRole> BY_NAME = OrderedMap.<String, AccessRole>empty()
            .put(
                    "operator",
                    role(
                            "operator",
                            rule(ALL, ALL)
                                    .addPermissions(Permission.PERMISSION_READ)
                                    .addPermissions(Permission.PERMISSION_REGISTER)
                                    .addPermissions(Permission.PERMISSION_NUMBERS)
                                    .addPermissions(Permission.PERMISSION_EVENTS)
                                    .addPermissions(Permission.PERMISSION_BACKUP)
                                    .addPermissions(Permission.PERMISSION_OPERATE)))
            .put(
                    "keeper",
                    role(
                            "keeper",
                            rule(ALL, ALL)
                                    .addPermissions(Permission.PERMISSION_READ)
                                    .addPermissions(Permission.PERMISSION_REGISTER)
                                    .addPermissions(Permission.PERMISSION_EVENTS)))
            .put(
                    "backup",
                    role(
                            "backup",
                            rule(ALL, ALL)
                                    .addPermissions(Permission.PERMISSION_READ)
                                    .addPermissions(Permission.PERMISSION_BACKUP),
                            rule("muster", "backup").addPermissions(Permission.PERMISSION_REGISTER)))
            .put("reader", role("reader", rule(ALL, ALL).addPermissions(Permission.PERMISSION_READ)));

    private BuiltInRoles() {}

    /** All built-in roles, ordered by name. */
    public static Iterable<AccessRole> all() {
        return BY_NAME.values();
    }

    public static @Nullable AccessRole get(String name) {
        return BY_NAME.get(name);
    }

    private static AccessRole role(String name, AccessRule.Builder... rules) {
        AccessRole.Builder role = AccessRole.newBuilder().setName(name);
        for (AccessRule.Builder rule : rules) {
            role.addRules(rule);
        }
        return role.build();
    }

    private static AccessRule.Builder rule(String namespace, String name) {
        return AccessRule.newBuilder().setNamespace(namespace).setName(name);
    }
}
