// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static dev.muster.core.access.AccessControl.ANONYMOUS;

import dev.muster.config.node.TlsMode;
import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.v1.Permission;
import java.util.List;

/** Finds a cluster that requires TLS, but lets each caller do everything. Stateless. */
final class OpenAccessWarning {
    private OpenAccessWarning() {}

    /** Returns the warning, if there is one. Its remedy has only the steps that this cluster needs. */
    static List<String> of(TlsMode mode, RegistryState state) {
        AccessControl access = state.access();
        // The permission also counts if access is restricted, because a caller that has it can grant itself all others.
        if (mode != TlsMode.REQUIRE || !access.allowsAny(ANONYMOUS, Permission.PERMISSION_OPERATE)) {
            return List.of();
        }
        boolean hasOperator = access.withoutPrincipal(ANONYMOUS).restricted().hasOperator();
        return List.of(
                "access is open although TLS is required, so each client may change everything and read backups; "
                        + (hasOperator
                                ? ""
                                : "admit yourself with 'muster access grant NAME operator' and 'muster access certificate NAME NAME'"
                                        + " (NAME is the common name of your certificate), ")
                        + "admit the clients that 'muster access restrict --dry-run' lists, and run 'muster access restrict'");
    }
}
