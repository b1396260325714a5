// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import dev.muster.cli.context.Converters;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.system.SystemNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The read access to this cluster for the mirror of another site, which copies services from here. Immutable.
 *
 * @param role the role of the mirror; the mirror's principal has the same name
 */
record MirrorAccess(AccessRole role) {
    /**
     * The rule that allows reading the leases of mirrors. By its lease, the other site's mirror recognizes an instance here as a copy
     * even if its metadata was replaced, and does not copy that instance again.
     */
    private static final AccessRule LEASES =
            AccessRule.parse("read:" + SystemNames.NAMESPACE + "/" + MirrorNames.LEASES);

    /** Creates a role that may read these services. Patterns without a namespace mean the default one, as in the mirror's file. */
    static MirrorAccess of(String site, List<String> services) {
        String name = "mirror-" + Converters.parse("SITE", site, MirrorNames::siteName);
        return Converters.parse("SERVICE", () -> {
            Stream<AccessRule> rules = ServicePatterns.parse(services, "default").patterns().stream()
                    .map(pattern -> AccessRule.parse("read:" + pattern));
            return new MirrorAccess(new AccessRole(
                    name, Stream.concat(rules, Stream.of(LEASES)).distinct().toList()));
        });
    }

    /** Sets role and principal, and returns a new token. Earlier tokens stay valid. */
    String grant(AccessAdmin access, String tokenName) {
        access.setRole(role);
        access.setPrincipal(role.name(), List.of(role.name()));
        return access.createToken(role.name(), tokenName, Optional.empty());
    }
}
