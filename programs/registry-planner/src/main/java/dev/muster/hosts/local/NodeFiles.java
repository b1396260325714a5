// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.TextFile;
import dev.muster.config.YamlDocument;
import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The settings and the manifest of the node. What an operator has changed in them stays. */
public record NodeFiles(LocalHost host) {
    private static final String NODE_UNIT = "registry-node";
    private static final String GENERATED_PROBE = "ready: {tcp: \"";

    /**
     * The intended configuration of a node. Immutable.
     *
     * @param settings further lines for the settings of a new node
     * @param manifestKeys further lines for its manifest, which can contain secrets
     */
    public record Plan(String node, List<PeerLine> members, List<String> settings, List<String> manifestKeys) {}

    /** Returns the manifest that runs the node, or will. In an installation by hand, it can have any name. */
    ManifestOnHost manifest() throws IOException {
        ManifestOnHost usual = ManifestOnHost.read(ManifestOnHost.pathOf(host, NODE_UNIT));
        return usual.exists()
                ? usual
                : ManifestOnHost.all(host).stream()
                        .filter(this::runsNode)
                        .findFirst()
                        .orElse(usual);
    }

    private boolean runsNode(ManifestOnHost unit) {
        String settings = host.path(HostFile.SETTINGS).toString();
        return unit.musterArguments().indexOf("server") == 0
                && unit.document().names().stream()
                        .anyMatch(name -> unit.document().value(name).contains(settings));
    }

    /**
     * Writes the node's settings. Also writes the manifest and the files that start the keeper, but only if the host
     * uses the release of this command, because those files have to match the release in use.
     */
    public void configure(Plan plan) throws IOException {
        if (isNewNode() && !host.installation().usesRelease()) {
            host.installation().use();
        }
        writeSettings(plan);
        if (host.installation().usesRelease()) {
            writeUnits(plan);
        } else {
            host.keeperFiles().waitForDisks();
        }
    }

    /** Whether the host has no node yet, or nothing that starts it. It may have a keeper for services, of any release. */
    private boolean isNewNode() throws IOException {
        return !host.system().has(HostFile.SETTINGS)
                || (!manifest().exists()
                        && !host.systemd().has(Systemd.SERVER)
                        && host.nodeProcess().find().isEmpty());
    }

    /**
     * Creates the node's settings file, or updates its {@code peers}. The keeper and the {@code muster} commands also
     * find the cluster's members through that setting.
     */
    void writeSettings(Plan plan) throws IOException {
        if (isNewNode()) {
            host.variables().usePeers(plan.members());
        }
        NodeSettings settings = NodeSettings.of(host);
        if (!host.system().has(HostFile.SETTINGS)) {
            host.nodeData().giveToNode();
            host.files().put(HostFile.SETTINGS, newSettings(plan));
        } else if (!settings.peers().equals(plan.members())) {
            host.files()
                    .put(
                            HostFile.SETTINGS,
                            settings.intact().with("peers", peers(plan)).text());
        }
        DeployedService.updateAllVariables(host);
    }

    private String newSettings(Plan plan) {
        Path certificate = host.path(HostFile.TLS).resolve(plan.node() + ".pem");
        String security = Files.exists(certificate)
                ? """
                tls:
                  mode: require
                  ca: %s
                  cert: %s
                  key: %s
                """.formatted(
                                host.path(HostFile.AUTHORITIES),
                                certificate,
                                certificate.resolveSibling(plan.node() + "-key.pem"))
                : "insecure: true  # Without TLS: only in a network that you trust.\n";
        return """
                # hosts.sh wrote this file. It changes only "peers" and "bootstrap" from now on. The keys are in %s/docs/reference/settings.md.
                node: %s
                data: %s
                """.formatted(host.installation().home(), plan.node(), host.path(HostFile.NODE_DATA))
                + peers(plan)
                + security
                + String.join("\n", plan.settings());
    }

    private static String peers(Plan plan) {
        return plan.members().stream()
                .map(member -> "  - " + member.node() + "=" + member.endpoint() + "  # " + member.name() + "\n")
                .collect(Collectors.joining("", "peers:\n", ""));
    }

    /**
     * Sets {@code bootstrap}, which a node reads at its next start. The settings file keeps its modification time, so
     * that the change does not cause a restart of the keeper. FILE.old is left alone, because it records the former
     * members.
     */
    public void setBootstrap(boolean isAllowed) throws IOException {
        Path file = host.path(HostFile.SETTINGS);
        String line = "bootstrap: " + (isAllowed ? "on" : "off")
                + "  # With off, nodes that have all lost their data wait for a restore.\n";
        Path draft = OwnedFiles.draft(
                file, NodeSettings.of(host).intact().with("bootstrap", line).text());
        OwnedFiles.copyOwner(file, draft);
        OwnedFiles.setMode(draft, OwnedFiles.modeOf(file));
        Files.setLastModifiedTime(draft, Files.getLastModifiedTime(file));
        DurableFile.move(draft, file);
    }

    void writeUnits(Plan plan) throws IOException {
        writeManifest(plan.manifestKeys());
        host.keeperFiles().write();
    }

    /** Writes the manifest, or corrects the one that exists. A damaged one stays, and the keeper reports it. */
    void writeManifest(List<String> keysForANewOne) throws IOException {
        ManifestOnHost manifest = manifest();
        YamlDocument example = YamlDocument.parse(
                TextFile.read(host.installation().programs().resolve("conf/keeper/registry-node.yaml.example")));
        YamlDocument source = manifest.exists() ? manifest.document() : example;
        if (source.names().isEmpty()) {
            return;
        }
        String text = corrected(source, example).text();
        if (manifest.exists()) {
            host.files().put(manifest.file(), OwnedFiles.modeOf(manifest.file()), text);
        } else if (keysForANewOne.isEmpty()) {
            host.files().put(manifest.file(), OwnedFiles.PUBLIC, text);
        } else {
            // The variables can contain secrets, so only the keeper may read them.
            Ownership forKeeper = host.system().hasOwnUsers()
                    ? Ownership.of(Ownership.ROOT, OwnedFiles.PRIVATE)
                    : new Ownership(Ownership.ROOT, Ownership.SERVICES, 0640);
            host.files().create(manifest.file(), forKeeper, text + String.join("\n", keysForANewOne));
        }
        Path launcher = host.installation().home().resolve("bin/muster");
        if (!text.contains(launcher.toString())) {
            host.reply()
                    .output(manifest.file() + " does not run " + launcher
                            + ", so the node does not change to the release that hosts.sh installs");
        }
    }

    /**
     * Returns the node's manifest with corrections. A generated readiness probe is updated to the node's address and
     * port. Missing {@code start} and {@code restart} keys are taken from the example, because with their defaults the
     * keeper would end a node that starts slowly. With separate users, a missing {@code user} is added.
     */
    private YamlDocument corrected(YamlDocument source, YamlDocument example) throws IOException {
        YamlDocument result = source;
        if (source.entry("ready").startsWith(GENERATED_PROBE)
                && source.names().stream()
                                .filter(name -> name.startsWith("ready."))
                                .count()
                        == 1) {
            result = result.withValue(
                    "ready.tcp", 0, "*:" + NodeSettings.of(host).clientPort());
        }
        for (String key : List.of("start", "restart")) {
            if (source.has("argv") && !source.has(key)) {
                result = result.with(key, example.entry(key));
            }
        }
        return host.system().hasOwnUsers() && !source.has("user")
                ? result.with("user", "user: " + Ownership.NODE + "\n")
                : result;
    }
}
