// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.common.net.InetAddresses;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.name.HostNames;
import dev.muster.reserved.ReservedNames;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects aliases of a host from Eureka clients, which send both a name and an address. Makes no DNS lookups. Not thread-safe. */
final class EurekaHostAliases {

    private static final int MAX_NAMES = 100;
    private static final byte[] EUREKA = ReservedNames.EUREKA.getBytes(StandardCharsets.UTF_8);
    private static final Pattern ADDRESS = Pattern.compile("\"ipAddr\":\"\\[?([0-9A-Fa-f.:]{2,45})]?\"");

    /** Names that identify no host. Clients on any host send them if they find nothing better. */
    private static final Set<String> MEANINGLESS =
            Set.of("localhost", "127.0.0.1", "127.0.1.1", "::1", "0.0.0.0", "::");

    private final List<String> known;
    private final Set<String> others = new TreeSet<>();

    /** Creates a collector for the host with these known names, which are in canonical form. */
    EurekaHostAliases(List<String> known) {
        this.known = known;
    }

    void add(InstanceRecord instance) {
        if (known.isEmpty()
                || others.size() == MAX_NAMES
                || !instance.mentions(EUREKA)
                || CoverageRules.isExempt(instance)) {
            return;
        }
        Matcher sent = ADDRESS.matcher(instance.toInstance().getMetadataOrDefault(ReservedNames.EUREKA, ""));
        if (sent.find() && InetAddresses.isInetAddress(sent.group(1))) {
            String address = HostNames.canonical(sent.group(1));
            String name = HostNames.canonical(instance.hosts().get(0));
            if (known.contains(name) != known.contains(address)
                    && !MEANINGLESS.contains(name)
                    && !MEANINGLESS.contains(address)) {
                others.add(known.contains(name) ? address : name);
            }
        }
    }

    Set<String> others() {
        return others;
    }
}
