// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.ServiceInstance;
import dev.muster.config.document.ProblemCollector;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.MirrorSettingsReader;
import dev.muster.sync.sites.Site;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Lists what mirrors of different releases have to agree on: the meaning of their file, and the form of copies and reports. */
final class SiteFormats {
    private static final String COPIES = "dev.muster.sync.mirror.InstanceCopier";
    private static final String MINIMAL = "sites: [{name: east, endpoints: ['e1:7440'], services: ['*/*']}]";
    private static final String EVERY_KEY =
            "{sites: [{name: east, endpoints: ['e1:7440', 'e2:7440'], services: [orders, 'shop/*'],"
                    + " token-file: token, cacert: ca.pem, cert: mirror.pem, key: mirror-key.pem}],"
                    + " failover: {'*': {below: 2}, shop/search: always}, return-after: 10s, stale: 10m}";
    private static final String MINIMAL_PODS =
            "sites: [{name: pods, kubernetes: 'https://k1:6443', services: ['shop/*'],"
                    + " cacert: ca.pem, cert: mirror.pem, key: mirror-key.pem}]";
    private static final String EVERY_KEY_OF_PODS =
            MINIMAL_PODS.replace("}]", ", token-file: token, labels: muster=yes, family: ipv6, stale: 2h}]");

    private final Set<String> names = new TreeSet<>();

    private SiteFormats() {}

    static Set<String> names() {
        SiteFormats formats = new SiteFormats();
        MirrorSettings minimal = read(MINIMAL);
        formats.addFile("minimal file: ", MINIMAL, minimal);
        formats.addFile("file with every key: ", EVERY_KEY, read(EVERY_KEY));
        formats.addFile("minimal file for pods: ", MINIMAL_PODS, read(MINIMAL_PODS));
        formats.addFile("file with every key for pods: ", EVERY_KEY_OF_PODS, read(EVERY_KEY_OF_PODS));
        formats.addCopies(minimal.all().get(0));
        formats.addReports();
        return formats.names;
    }

    private void addFile(String prefix, String text, MirrorSettings sites) {
        names.add(prefix + text);
        names.add(prefix + "stale " + sites.stale());
        names.add(prefix + "return-after " + sites.returnAfter());
        sites.failover().forEach(rule -> names.add(prefix + "failover of " + rule.services() + " " + rule.belowText()));
        for (Site site : sites.all()) {
            names.add(prefix + site.name() + " at " + site.endpoints() + " gives " + site.services());
            site.token().map(Supplier::get).ifPresent(token -> names.add(prefix + "token " + token));
            site.kubernetes()
                    .ifPresent(pods -> names.add(prefix
                            + "kubernetes %s, labels '%s', family %s, stale %s"
                                    .formatted(pods.address(), pods.labels(), pods.family(), pods.stale())));
            site.tls()
                    .ifPresent(tls -> names.add(prefix
                            + "cacert %s, cert %s, key %s"
                                    .formatted(
                                            tls.authorities().getFileName(),
                                            tls.certificate().orElseThrow().getFileName(),
                                            tls.key().orElseThrow().getFileName())));
        }
    }

    private void addCopies(Site site) {
        List<ServiceInstance> originals = List.of(
                ServiceInstance.of("orders", "o1").namespace("default").metadata("team", "sales"),
                ServiceInstance.of("orders", "x".repeat(128)).namespace("default"),
                ServiceInstance.of("cart", "c1").namespace("shop").weight(0));
        for (Object each : (List<?>) Reflection.callStatic(COPIES, "of", site, originals)) {
            ServiceInstance copy = (ServiceInstance) each;
            names.addAll(InstanceFields.of("copy: ", copy));
            addInstance("failover: ", "inService", new ServiceName("default", copy.service()), site.name(), copy);
        }
    }

    private void addReports() {
        names.add("lock of the active mirror: " + MirrorNames.LOCK);
        SiteReport site = new SiteReport(
                "east",
                false,
                1,
                12,
                "5m",
                Optional.of(Instant.parse("2026-01-01T00:00:00Z")),
                "no answer",
                "2a",
                true);
        addReport(MirrorNames.SITES, site.metadata());
        addReport(
                MirrorNames.FAILOVERS, new FailoverReport("default/orders", List.of("east", "north"), "1").metadata());
    }

    private void addReport(String service, Map<String, String> metadata) {
        addInstance("report: ", "report", new ServiceName(SystemNames.NAMESPACE, service), "ID", metadata);
    }

    private void addInstance(String prefix, String method, Object... arguments) {
        names.addAll(InstanceFields.of(prefix, (ServiceInstance) Reflection.callStatic(COPIES, method, arguments)));
    }

    private static MirrorSettings read(String text) {
        try {
            Path folder = Files.createTempDirectory("sites");
            Path token = Files.writeString(folder.resolve("token"), "example\n");
            Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
            Path file = Files.writeString(folder.resolve("sites.yaml"), text);
            ProblemCollector problems = new ProblemCollector("sites.yaml");
            Optional<MirrorSettings> sites = MirrorSettingsReader.read(file, problems);
            for (Path path : List.of(token, file, folder)) {
                Files.delete(path);
            }
            return sites.orElseThrow(() -> new IllegalStateException(text + " is refused: " + problems.lines()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
