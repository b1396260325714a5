// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what keeps two units from running at once. Stateless. */
public final class ResourceConflictCheck {
    private ResourceConflictCheck() {}

    /** Describes the first resource that both manifests need exclusively, such as a port; empty if there is none. */
    public static Optional<String> between(Manifest one, Manifest other) {
        return exclusiveParts(one).stream()
                .filter(exclusiveParts(other)::contains)
                .findFirst();
    }

    private static List<String> exclusiveParts(Manifest manifest) {
        List<String> parts = new ArrayList<>();
        manifest.listing().ifPresent(listing -> {
            listing.endpoints()
                    .forEach(address ->
                            address.port().ifPresent(port -> parts.add("the address " + address.host() + ":" + port)));
            parts.add("the instance " + (listing.namespace().isEmpty() ? "" : listing.namespace() + "/")
                    + listing.service() + "/" + listing.id());
        });
        manifest.pidFile().ifPresent(file -> parts.add("the pid file " + file));
        manifest.routes().forEach(route -> parts.add("the route file " + route.file()));
        return parts;
    }
}
