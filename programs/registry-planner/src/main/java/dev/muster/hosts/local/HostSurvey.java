// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a host tells the planner about itself, as facts of the form {@code KEY VALUE}. Changes nothing. */
public record HostSurvey(LocalHost host) {
    private static final long JUDGEMENT_SECONDS = 30;
    private static final long PROGRAMS_MIB = 256;
    private static final long DATA_MIB = 1024;

    /**
     * Reports all facts about this host and its node, including each problem. The state of the node's process is the
     * last fact.
     *
     * @param names the names of all hosts of the command; this host reports the address to which it resolves each
     * @param programs the programs that the command needs; missing ones are reported as a problem
     */
    public void all(List<String> names, List<String> programs) throws IOException {
        // The third field of SSH_CONNECTION is the address at which ssh has reached this host.
        String address = Stream.of(host.system()
                        .variables()
                        .getOrDefault("SSH_CONNECTION", "")
                        .split(" ", -1))
                .skip(2)
                .findFirst()
                .orElse("");
        fact("clock", Instant.now().getEpochSecond());
        fact("address", address);
        List<String> missing = programs.stream()
                .filter(program -> host.system().find(program).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            fact("problem", Prerequisite.problem(missing));
        }
        fact("addresses", address + " " + String.join(" ", Network.addresses()));
        names.forEach(name -> fact("address-of-" + name, Network.resolve(name)));
        installation();
        NodeSettings settings = NodeSettings.of(host);
        if (host.system().has(HostFile.SETTINGS)) {
            settings(settings);
        } else {
            requireSpace(host.system().path("opt"), PROGRAMS_MIB);
            requireSpace(host.path(HostFile.NODE_DATA), DATA_MIB);
        }
        data(settings);
        layout();
        fact("keeper-name", host.keeper().name());
        if (!List.of(host.nodeFiles().manifest().file()).containsAll(ManifestOnHost.paths(host))) {
            fact("other-units", "yes");
        }
        fact("state", host.nodeProcess().state().name().toLowerCase(Locale.ROOT));
    }

    /** Reports the facts about the keeper that a deployment needs before it takes its lock. */
    public void keeper() throws IOException {
        layout();
        fact("endpoints", host.variables().endpoints());
        fact("keeper-name", host.keeper().name());
        host.reply().output("complete");
    }

    private void installation() throws IOException {
        Installation installation = host.installation();
        if (Files.exists(installation.home())) {
            fact("uses", installation.usedRelease());
            if (installation.usedRelease().isEmpty()) {
                fact(
                        "problem",
                        installation.home() + " is no installation of Muster (expected: one, or nothing); rename it");
            }
        }
        if (installation.isPackaged()) {
            fact("packaged", "yes");
        } else if (installation.hasRelease()) {
            fact("build", installation.build());
        }
    }

    private void settings(NodeSettings settings) throws IOException {
        Path file = host.path(HostFile.SETTINGS);
        if (settings.value("node").isEmpty() || settings.peers().isEmpty()) {
            fact("problem", settings.damage().orElse(file + " has no lines \"node\" and \"peers\" (expected: both)"));
        }
        fact("node", settings.value("node"));
        if (host.certificates().areUsed()) {
            fact("tls", "yes");
        } else if (settings.value("tls.mode").matches("allow|prefer|require")) {
            fact("manual-tls", settings.value("tls.mode"));
        }
        if (settings.value("http").equals("off")) {
            fact("http", "off");
        }
        Stream.of("cluster", "standby", "bootstrap").forEach(key -> fact(key, String.join(" ", settings.words(key))));
        // The leading "|" preserves the indentation of each line, because the planner strips whitespace from facts.
        settings.document().text().lines().forEach(line -> fact("setting", "|" + line));
        host.nodeFiles()
                .manifest()
                .document()
                .entry("environment")
                .lines()
                .forEach(line -> fact("manifest", "|" + line));
        settings.peers().forEach(member -> fact("member", member));
        NodeSettings.in(OwnedFiles.sibling(file, ".old")).peers().forEach(member -> fact("former", member));
    }

    private void requireSpace(Path directory, long mebibytes) {
        long free = OwnedFiles.freeBytes(directory) >> 20;
        if (free < mebibytes) {
            fact("problem", free + " MiB are free for " + directory + " (expected: at least " + mebibytes + " MiB)");
        }
    }

    private void data(NodeSettings settings) throws IOException {
        // Waits for a node that has just started with an empty data directory: it has not yet written the marker which
        // shows that it waits for a restore.
        if (host.system().hasOwnUsers() && settings.value("bootstrap").equals("off")) {
            var _ = host.await(
                    JUDGEMENT_SECONDS,
                    () -> host.nodeData().isJudged()
                            || host.nodeProcess().find().isEmpty());
        }
        if (host.nodeData().isRestored()) {
            fact("restored", "yes");
        } else if (host.nodeData().holdsData()) {
            fact("data", host.path(HostFile.NODE_DATA));
        }
        if (host.system().has(HostFile.UNFINISHED)) {
            fact("unfinished", host.notes().mark());
        }
    }

    /** Reports the facts about users, certificates, keeper and backups. */
    private void layout() throws IOException {
        fact("hostname", host.system().hostname());
        if (host.system().hasOwnUsers()) {
            fact("layout", host.notes().layout());
            if (Files.exists(host.installation().home())) {
                Installation.foreignFileIn(host.installation().home()).ifPresent(file -> fact("foreign-program", file));
            }
        }
        host.notes().inventory().forEach(line -> fact("inventory", line));
        if (host.system().has(HostFile.EXPOSED_TOKENS)) {
            fact("exposed", "yes");
        }
        if (host.keeper().runs()) {
            fact("keeper", "runs");
        }
        host.certificates().in(HostFile.AUTHORITIES).forEach(certificate -> fact("authority", certificate));
        host.certificates().in(HostFile.KEEPER_CERTIFICATE).stream()
                .limit(1)
                .forEach(certificate -> fact("keeper-certificate", certificate));
        DeployedService.withFile(host, PemFiles.CERTIFICATE).forEach(service -> fact("service", service.name()));
        host.backups().all().stream()
                .filter(BackupUnits.Unit::isRegular)
                .forEach(unit -> fact("backups", unit.directory()));
        if (host.notifier().exists()) {
            fact("notifier", "yes");
        }
    }

    /** Prints the keyspaces that deployments have noted, each as {@code FILE:KEYSPACE}. */
    public void keyspaces() throws IOException {
        for (DeployedService service : DeployedService.withFile(host, DeployedService.KEYSPACES)) {
            Path file = service.ownFile(DeployedService.KEYSPACES);
            OwnedFiles.read(file).lines().forEach(keyspace -> host.reply().output(file + ":" + keyspace));
        }
    }

    private void fact(String key, Object value) {
        host.reply().fact(key, value);
    }
}
