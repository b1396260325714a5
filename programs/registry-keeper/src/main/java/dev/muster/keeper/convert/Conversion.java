// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * {@code muster keeper convert}, which {@code hosts.sh setup} runs as root to convert a host to separate users for node, backups and
 * services. Its arguments and the keys of its output must not change. All commands can be repeated in each state of an interrupted
 * conversion. Below are the commands, and then the lines of the output. Not thread-safe.
 *
 * <pre>
 * start                            changes nothing; tests that keeper, node and backups can start with this release
 * check [--resumed] [--insecure]   changes nothing
 * adapt [--insecure]               gives the manifests of node and backups their users and credentials
 *
 * problem TEXT                     prevents the conversion; adapt omits those that concern only other units
 * backup UNIT run|follow DIRECTORY a unit that runs, or will run, as muster-backup
 * secret FILE                      an existing token or key of such a unit, which the services could read
 * token FILE                       those of the secrets that are tokens
 * home NAME                        an entry in the data directory of the node that belongs to the services
 * note TEXT                        for the operator
 * checked yes                      the last line
 * </pre>
 */
public final class Conversion {
    private static final String USAGE = "usage: muster keeper convert start|check|adapt [--resumed] [--insecure]";
    /**
     * The options of the form {@code --NAME=VALUE}, with their defaults. The value of {@code --systemd-variables} is the output of
     * {@code systemctl show-environment}, or "-" to read that from standard input.
     */
    private static final Map<String, String> DEFAULTS = Map.of(
            "--root",
            "/",
            "--programs",
            "/opt/muster",
            "--systemd-variables",
            "",
            "--manifests",
            HostFile.MANIFESTS.path(),
            "--data",
            HostFile.KEEPER_DATA.path(),
            "--node-data",
            HostFile.NODE_DATA.path(),
            "--tls",
            HostFile.TLS.path(),
            "--default-user",
            Ownership.SERVICES);

    private final Layout layout;
    private final ConversionReport report = new ConversionReport();
    private final List<UnitToConvert> units;
    private final Set<Path> nodeKeys;
    private final BackupPathFinder backups;

    private Conversion(Layout layout, String host) {
        this.layout = layout;
        units = UnitReader.read(layout, host, report);
        nodeKeys = units.stream()
                .filter(unit -> unit.manifest().isRegistryNode())
                .flatMap(unit -> NodeSecretPaths.of(unit.manifest(), unit.call()).key().stream())
                .collect(Collectors.toSet());
        backups = new BackupPathFinder(layout, this::isNodeKey, report);
        units.stream().filter(UnitToConvert::isBackup).forEach(backups::examine);
        units.forEach(this::examineOtherUser);
        NodeDataDirectoryCheck.examine(layout, report);
    }

    /**
     * Runs the command with the arguments after {@code convert}, and returns its lines.
     *
     * @param host the keeper's host name
     * @throws IllegalArgumentException if the arguments are invalid
     */
    public static List<String> run(List<String> arguments, String host) {
        if (arguments.isEmpty() || !List.of("start", "check", "adapt").contains(arguments.get(0))) {
            throw new IllegalArgumentException(USAGE);
        }
        Map<String, String> values = new HashMap<>(DEFAULTS);
        Set<String> flags = new HashSet<>();
        for (String word : arguments.subList(1, arguments.size())) {
            String[] sides = word.split("=", 2);
            if (word.equals("--resumed") || word.equals("--insecure")) {
                flags.add(word);
            } else if (sides.length < 2 || values.replace(sides[0], sides[1]) == null) {
                throw new IllegalArgumentException(word + ": unknown; " + USAGE);
            }
        }
        Layout layout = Layout.of(values);
        String systemdVariables = valueOrInput(values.getOrDefault("--systemd-variables", ""));
        if (arguments.get(0).equals("start")) {
            ConversionReport report = new ConversionReport();
            new StartCheck(layout, systemdVariables, report).beforeUpgrade(host);
            return report.lines();
        }
        Conversion conversion = new Conversion(layout, host);
        if (arguments.get(0).equals("adapt")) {
            conversion.adapt(flags.contains("--insecure"));
        } else {
            conversion.check(
                    flags.contains("--insecure") || Files.notExists(layout.authorities()), flags.contains("--resumed"));
            new StartCheck(layout, systemdVariables, conversion.report).beforeConversion();
        }
        return conversion.report.lines();
    }

    /** Reads standard input for "-", so that the value is in no process list. */
    private static String valueOrInput(String value) {
        return value.equals("-")
                ? FileProblem.unchecked(() -> new String(System.in.readAllBytes(), StandardCharsets.UTF_8))
                : value;
    }

    private void check(boolean isInsecure, boolean isResumed) {
        InaccessiblePathCheck closed = new InaccessiblePathCheck(layout, this::isNodeKey, backups, !isInsecure, report);
        units.stream().filter(unit -> unit.newUser().isEmpty()).forEach(closed::examine);
        for (ManifestRewrite adaptation : adaptations(isInsecure)) {
            closed.examine(adaptation.result());
            OwnUserCheck own = new OwnUserCheck(layout, adaptation.unit(), report);
            own.run();
            if (adaptation.unit().isBackup() && !isInsecure) {
                own.requireSameAuthority();
            }
        }
        new UnappliedChangeCheck(layout, report).compare(units);
        if (!isResumed && RootKeeperDetector.lacksDefaultUser(layout.keeperData())) {
            units.stream()
                    .filter(unit -> unit.manifest().hasProcess()
                            && unit.manifest().launch().user().isEmpty())
                    .forEach(
                            unit -> report.problem(unit.file() + ": the keeper already runs as root, so this unit would"
                                    + " lose the rights of root (expected: a 'user' in each manifest); add 'user: "
                                    + layout.services() + "' or 'user: root', and run 'muster keeper apply'"));
        }
    }

    private void adapt(boolean isInsecure) {
        Set<Path> written = new HashSet<>();
        for (ManifestRewrite adaptation : adaptations(isInsecure)) {
            Path file = adaptation.unit().file();
            try {
                // Write each file once, because the copies of a unit share it.
                if (written.add(file)) {
                    adaptation.write();
                }
            } catch (IOException e) {
                report.problem(file + " cannot be replaced: " + FileProblem.text(e) + "; correct that");
            }
        }
    }

    private List<ManifestRewrite> adaptations(boolean isInsecure) {
        List<ManifestRewrite> adaptations = new ArrayList<>();
        for (UnitToConvert unit : units) {
            try {
                if (unit.newUser().isPresent()) {
                    adaptations.add(ManifestRewrite.of(unit, layout, isInsecure));
                }
            } catch (IOException e) {
                report.problem(unit.file() + " cannot be adapted: " + e.getMessage());
            }
        }
        return adaptations;
    }

    /** Reports a node or backup unit for which the operator has chosen a custom user. */
    private void examineOtherUser(UnitToConvert unit) {
        boolean isNode = unit.manifest().isRegistryNode();
        if (unit.newUser().isPresent() || !(isNode || unit.call().isBackup())) {
            return;
        }
        String user = unit.manifest().launch().user().orElseThrow();
        if (isNode && !unit.namesRoot()) {
            report.problem(
                    unit.file() + ": user " + user + " would lose the data and the key of the node (expected: user: "
                            + Layout.NODE_USER + "); change that line");
        } else {
            report.note(
                    "unit " + unit.manifest().unit() + " keeps its user " + user + ", its files and its credentials");
        }
    }

    private boolean isNodeKey(Path file) {
        return layout.isNodeKey(file) || nodeKeys.contains(file);
    }
}
