// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.document.ProblemCollector;
import dev.muster.support.fuzz.Parser;
import java.nio.file.Path;
import java.util.Map;

/** Gives the fuzz target in {@code probe} access to {@link MirrorSettingsReader}, without the files that it names. */
public final class SitesParser {
    private SitesParser() {}

    public static Parser create() {
        return Parser.ofBytes(
                        "sites",
                        bytes -> MirrorSettingsReader.parse(
                                        Path.of("sites.yaml"),
                                        TextFile.decode(bytes),
                                        Map.of(),
                                        (file, warnings) -> () -> "token",
                                        new ProblemCollector("sites.yaml"))
                                .isPresent())
                .upTo(Parser.YAML_BYTES)
                .refusingWith(UnreadableFileException.class)
                .samples("""
                        sites:
                          - name: east
                            endpoints: [e1:7440, "[::1]:7440"]
                            services: &all [orders, "shop/*"]
                            token-file: "east.token"
                            cacert: east/ca.pem
                            cert: west.pem
                            key: west-key.pem
                          - {name: north, endpoints: [n1:7440], services: *all}
                          - {name: pods, kubernetes: "https://k:6443/a", services: *all, labels: a=b, family: ipv6, stale: 2h}
                        stale: 5m
                        return-after: 30s
                        failover:
                          orders: {below: 2}
                          shop/search: always
                        """);
    }
}
