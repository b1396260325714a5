// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.VariableParser;
import dev.muster.config.document.ProblemCollector;
import dev.muster.support.fuzz.Parser;
import java.io.IOException;
import java.util.Optional;

/** Gives other tests access to {@link ManifestReader}, on a host where each file is as it should be. */
public final class ManifestParser {
    private ManifestParser() {}

    public static Parser create() {
        return Parser.ofBytes(
                        "manifest",
                        bytes -> ManifestReader.read(
                                        "unit",
                                        "h",
                                        Optional.empty(),
                                        TextFile.decode(bytes),
                                        HostFiles.ASSUMED,
                                        new ProblemCollector("unit.yaml"))
                                .get(0)
                                .hasProcess())
                .upTo(Parser.YAML_BYTES)
                .refusingWith(UnreadableFileException.class)
                .refusingWith(ManifestException.class)
                .samples("""
                        argv: ["/bin/orders", "--port=${port.http}"]
                        environment: {A: "${host}"}
                        folder: "/srv"
                        after: [db]
                        copies: 2
                        before: [/bin/migrate]
                        environment-file: "/etc/${copy}"
                        stop: SIGINT
                        register:
                          service: orders
                          weight: 5
                          metadata: {a: b}
                          endpoints:
                            http: {host: "${host}", port: auto}
                        ready: {http: "http://h_1:${port.http}/up", every: 1s, failures: 2 of 3}
                        alive: {grpc: "h:1/a.B"}
                        restart: {backoff: 1s, budget: 3}
                        memory: {cap: 1GiB, growth: 20, early: false}
                        """, """
                        kind: technical
                        argv: [/bin/proxy]
                        pid-file: /run/p
                        reload: [/bin/reload]
                        check: [/bin/check]
                        ready: {exec: ["/bin/ready"]}
                        alive: {tcp: "h:80"}
                        routes:
                          orders: {file: "/etc/o.conf", template: /etc/t, endpoint: http}
                        """)
                .findings("argv: [\"\\0\"]");
    }

    public static Parser ofVariables() {
        return Parser.ofBytes(
                        "environment file",
                        bytes -> !VariableParser.parse(TextFile.decode(bytes))
                                .variables()
                                .isEmpty())
                .upTo(Parser.YAML_BYTES)
                .refusingWith(UnreadableFileException.class)
                .refusingWith(IOException.class)
                .samples("# note\nexport A=b \\\n c # note\r\nB=\"c\\n\nd\"\nC='it'\\''s'\n");
    }

    /** Reads the manifest of the unit {@code orders}. */
    public static Manifest parse(String... lines) {
        try {
            return ManifestReader.read(
                            "orders",
                            "h",
                            Optional.empty(),
                            String.join("\n", lines),
                            HostFiles.ASSUMED,
                            new ProblemCollector("orders.yaml"))
                    .get(0);
        } catch (ManifestException e) {
            throw new AssertionError(e);
        }
    }
}
