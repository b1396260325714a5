// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.ValueParsers;
import dev.muster.config.Yaml;
import dev.muster.config.document.ProblemCollector;
import dev.muster.config.document.Section;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.manifest.Manifest.Memory;
import dev.muster.keeper.manifest.Manifest.Restart;
import dev.muster.keeper.manifest.Manifest.Route;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/**
 * Parses the text of a manifest. Not thread-safe.
 */
final class ManifestReader {
    private static final int MAX_COPIES = 100;
    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_WEIGHT = 65_535;
    private static final int DEFAULT_WEIGHT = 100;

    private static final List<String> PROCESS_KEYS = List.of(
            "environment",
            "environment-file",
            "user",
            "before",
            "copies",
            "overlap",
            "keep-detached",
            "trial",
            "folder",
            "release",
            "pid-file",
            "stop",
            "reload",
            "check",
            "alive",
            "grace",
            "restart",
            "memory",
            "routes");

    private final String name;
    private final Manifest.Source source;
    private final Optional<String> defaultUser;
    private final HostFiles files;
    private final Set<String> ports = new HashSet<>();
    private final CommandReader commands;

    private ManifestReader(String name, Manifest.Source source, Optional<String> defaultUser, HostFiles files) {
        this.defaultUser = defaultUser;
        this.name = name;
        this.source = source;
        this.files = files;
        this.commands = new CommandReader(files, ports);
    }

    /**
     * Parses a file, and returns the manifest of each copy.
     *
     * @param host the keeper's host name, which replaces <code>${host}</code>
     * @throws ManifestException if there are problems; contains all of them
     */
    static List<Manifest> read(
            String name,
            String host,
            Optional<String> defaultUser,
            String text,
            HostFiles files,
            ProblemCollector problems)
            throws ManifestException {
        if (!NameRules.isName(name)) {
            problems.add("the name of the unit: " + name + " (expected: " + NameRules.NAME_EXPECTED + ")");
        }
        Optional<MappingNode> root = root(text, problems);
        ManifestException.throwIfAny(problems);
        // Discard the problems of this key here, because parsing the first copy reports them.
        int copies = copies(new Section(root.orElseThrow(), value -> value, new ProblemCollector(name)));
        List<Manifest> all = new ArrayList<>();
        for (int copy = Math.min(1, copies); copy <= copies; copy++) {
            all.add(new ManifestReader(name, new Manifest.Source(host, text, copy), defaultUser, files)
                    .parse(root.orElseThrow(), problems));
        }
        if (copies > 1) {
            ResourceConflictCheck.between(all.get(0), all.get(1))
                    .ifPresent(shared -> problems.add(
                            "copies: they share " + shared + " (expected: port: auto, or ${copy} in that value)"));
        }
        ManifestException.throwIfAny(problems);
        return all;
    }

    /** Parses the stored manifest of a unit; empty if it has keys of a later release. */
    static Optional<Manifest> readStored(String unit, Manifest.Source source, Optional<String> defaultUser) {
        String name = source.copy() == 0 ? unit : unit.substring(0, unit.lastIndexOf('-'));
        ProblemCollector problems = new ProblemCollector(name);
        try {
            Optional<MappingNode> root = root(source.text(), problems);
            ManifestException.throwIfAny(problems);
            return Optional.of(new ManifestReader(name, source, defaultUser, HostFiles.ASSUMED)
                    .parse(root.orElseThrow(), problems));
        } catch (ManifestException ofALaterRelease) {
            return Optional.empty();
        }
    }

    private Manifest parse(MappingNode root, ProblemCollector problems) throws ManifestException {
        Section top = new Section(root, this::fillVariables, problems);
        var _ = copies(top);
        // Only "muster deploy" uses this key.
        var unusedHosts = top.list("hosts");
        Manifest manifest = manifest(top);
        if (problems.count() == 0 && top.has("argv") && !manifest.hasProcess()) {
            top.addProblem("argv", "empty (expected: [/path/to/program, argument])");
        }
        ManifestException.throwIfAny(problems);
        return manifest;
    }

    private static int copies(Section top) {
        return top.has("copies") ? top.get("copies", 1, ValueParsers.number(1, MAX_COPIES)) : 0;
    }

    private String fillVariables(String value) {
        String filled = value.replace("${host}", source.host());
        return source.copy() == 0 ? filled : filled.replace("${copy}", Integer.toString(source.copy()));
    }

    private String numbered(String text) {
        return source.copy() == 0 ? text : text + "-" + source.copy();
    }

    private static Optional<MappingNode> root(String text, ProblemCollector problems) {
        try {
            Optional<MappingNode> root =
                    Yaml.read(text).filter(MappingNode.class::isInstance).map(MappingNode.class::cast);
            if (root.isEmpty()) {
                problems.add("not a manifest (expected: lines of key: value)");
            }
            return root;
        } catch (UnreadableFileException e) {
            problems.add(e);
            return Optional.empty();
        }
    }

    private Manifest manifest(Section top) {
        Kind kind = top.get("kind", Kind.SERVICE, ValueParsers.oneOf(Kind.class));
        Optional<Section> release = top.section("release");
        Optional<String> releaseId = release.map(section -> section.required("id", NameRules::name));
        Optional<Listing> listing = listing(top, releaseId.orElse(""));
        if (!top.has("argv")) {
            checkUnitWithoutProcess(top, listing);
        }
        Optional<Path> pidFile = top.find("pid-file", NameRules::absolute);
        ProbeReader probes = new ProbeReader(commands);
        Manifest manifest = new Manifest(
                numbered(name),
                kind,
                commands.argv(top, "argv"),
                commands.environment(top),
                folder(top),
                releaseId,
                commands.launch(top, release, defaultUser),
                after(top),
                listing,
                pidFile,
                commands.control(top, "stop"),
                commands.control(top, "reload"),
                new Manifest.SignalNames(CommandReader.signal(top, "stop"), CommandReader.signal(top, "reload")),
                commands.argv(top, "check"),
                probes.probe(top, "ready"),
                probes.probe(top, "alive"),
                top.get("start", Duration.ofSeconds(90), ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY)),
                top.get(
                        "trial",
                        Duration.ofSeconds(top.has("ready") || top.has("alive") ? 1 : 5),
                        ValueParsers.duration(Duration.ZERO, NameRules.DAY)),
                top.get(
                        "drain",
                        listing.isPresent() ? Duration.ofSeconds(2) : Duration.ZERO,
                        ValueParsers.duration(Duration.ZERO, NameRules.DAY)),
                top.get("grace", Duration.ofSeconds(10), ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY)),
                top.get("overlap", true, ValueParsers::bool),
                top.get("keep-detached", false, ValueParsers::bool),
                restart(top),
                memory(top),
                routes(top),
                source,
                defaultUser);
        top.reportUnknownKeys();
        release.ifPresent(Section::reportUnknownKeys);
        if (release.isPresent() && manifest.hasProcess() && manifest.folder().getParent() == null) {
            top.addProblem("release", "without folder (expected: the directory with the files of the release)");
        }
        if (manifest.restart().recycle() && pidFile.isPresent()) {
            top.addProblem(
                    "restart",
                    "recycle with pid-file (expected: a program in the foreground, whose exit code the keeper gets)");
        }
        if ((manifest.check().isEmpty() || !manifest.canReload())
                && manifest.routes().stream().anyMatch(route -> route.template().isEmpty())) {
            top.addProblem(
                    "routes",
                    "without check or reload (expected: both for nginx; programs that watch their files need a"
                            + " template)");
        }
        return manifest;
    }

    private static void checkUnitWithoutProcess(Section top, Optional<Listing> listing) {
        if (listing.isEmpty() || !top.has("ready")) {
            top.addProblem(
                    "argv",
                    "missing (expected: [/path/to/program, argument]; or register and ready, for a program that"
                            + " something else starts)");
            return;
        }
        PROCESS_KEYS.stream()
                .filter(top::has)
                .forEach(key -> top.addProblem(key, "without argv (expected: only if the keeper starts the program)"));
        if (listing.get().endpoints().stream()
                .anyMatch(address -> address.port().isEmpty())) {
            top.addProblem("register", "no fixed port, and no argv (expected: the port at which the program listens)");
        }
    }

    private Path folder(Section top) {
        Path folder = top.get("folder", Path.of("/"), NameRules::absolute);
        if (!files.isFolder(folder)) {
            top.addProblem("folder", folder + " (expected: a folder that exists)");
        }
        return folder;
    }

    private List<String> after(Section top) {
        List<String> after = top.list("after");
        for (String other : after) {
            if (!NameRules.isName(other) || other.equals(name)) {
                top.addProblem("after", other + " (expected: the name of another unit)");
            }
        }
        return after;
    }

    // ---- registration ---------------------------------------------------------------------------------------------

    private Optional<Listing> listing(Section top, String defaultVersion) {
        return top.section("register").map(section -> {
            Listing listing = new Listing(
                    section.get("namespace", "", NameRules::name),
                    section.required("service", NameRules::service),
                    numbered(section.get("id", name, NameRules::nonEmpty)),
                    section.get("zone", "", Function.identity()),
                    section.get("version", defaultVersion, Function.identity()),
                    section.get("weight", DEFAULT_WEIGHT, ValueParsers.number(1, MAX_WEIGHT)),
                    Map.copyOf(section.map("metadata")),
                    endpoints(section));
            section.reportUnknownKeys();
            return listing;
        });
    }

    private List<Address> endpoints(Section register) {
        List<Address> endpoints = new ArrayList<>();
        register.section("endpoints").ifPresent(section -> {
            for (String name : section.keys()) {
                section.section(name).ifPresent(block -> endpoints.add(address(name, block)));
            }
        });
        if (endpoints.isEmpty() || endpoints.size() > MAX_ENDPOINTS) {
            register.addProblem("endpoints", endpoints.size() + " (expected: 1 to " + MAX_ENDPOINTS + ")");
        }
        return List.copyOf(endpoints);
    }

    private Address address(String name, Section block) {
        ports.add(name);
        boolean automatic = block.find("port", Function.identity()).orElse("").equalsIgnoreCase("auto");
        Optional<Integer> fixed = automatic ? Optional.empty() : block.find("port", ManifestReader::portOrAuto);
        if (!block.has("port")) {
            block.addProblem("port", "missing (expected: a port, or auto for a port from the range of the keeper)");
        }
        Address address = new Address(
                name,
                block.get("protocol", name, NameRules::name),
                block.required("host", NameRules::nonEmpty),
                fixed.map(OptionalInt::of).orElse(OptionalInt.empty()));
        block.reportUnknownKeys();
        return address;
    }

    private static Integer portOrAuto(String text) {
        try {
            return NameRules.port(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ", or auto", e);
        }
    }

    // ---- routes ---------------------------------------------------------------------------------------------------

    private List<Route> routes(Section top) {
        List<Route> routes = new ArrayList<>();
        top.section("routes").ifPresent(section -> {
            for (String name : section.keys()) {
                section.section(name).ifPresent(block -> routes.add(route(name, block)));
            }
        });
        return List.copyOf(routes);
    }

    private Route route(String name, Section block) {
        if (!NameRules.isName(name)) {
            block.addProblem("service", "the route's name, " + name + " (expected: " + NameRules.NAME_EXPECTED + ")");
        }
        Optional<Path> file = block.find("file", NameRules::absolute);
        if (file.map(Path::getParent).filter(files::isFolder).isEmpty()) {
            block.addProblem(
                    "file", "missing, or in no folder (expected: the absolute path of a file that the proxy reads)");
        }
        Optional<Path> template = block.find("template", NameRules::absolute);
        template.flatMap(files::distrust).ifPresent(problem -> block.addProblem("template", problem));
        Route route = new Route(
                name,
                block.get("namespace", "", NameRules::name),
                block.get("service", name, NameRules::service),
                block.get("endpoint", "", NameRules::name),
                file.orElse(Path.of("/")),
                template);
        block.reportUnknownKeys();
        return route;
    }

    // ---- policies -------------------------------------------------------------------------------------------------

    private static Restart restart(Section top) {
        Restart defaultValue =
                new Restart(Duration.ofSeconds(1), Duration.ofSeconds(30), 5, Duration.ofMinutes(1), false);
        return top.section("restart")
                .map(section -> {
                    Restart restart = new Restart(
                            section.get(
                                    "backoff",
                                    defaultValue.backoff(),
                                    ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY)),
                            section.get(
                                    "most",
                                    defaultValue.most(),
                                    ValueParsers.duration(NameRules.MIN_DURATION, NameRules.DAY)),
                            section.get("budget", defaultValue.budget(), ValueParsers.number(0, 1_000)),
                            section.get(
                                    "window",
                                    defaultValue.window(),
                                    ValueParsers.duration(Duration.ofSeconds(1), NameRules.DAY)),
                            section.get("recycle", defaultValue.recycle(), ValueParsers::bool));
                    section.reportUnknownKeys();
                    return restart;
                })
                .orElse(defaultValue);
    }

    private static Memory memory(Section top) {
        Memory defaultValue = new Memory(15, Optional.empty(), 3, Optional.empty(), Optional.empty());
        return top.section("memory")
                .map(section -> {
                    Memory memory = new Memory(
                            section.get("growth", defaultValue.growthPercent(), ValueParsers.number(1, 100)),
                            section.find("cap", ValueParsers.size(64L << 10, 1L << 40)),
                            section.get("restarts", defaultValue.restarts(), ValueParsers.number(0, 100)),
                            section.find("early", ValueParsers::bool),
                            section.find("limit", ValueParsers.size(1L << 20, 1L << 44)));
                    section.reportUnknownKeys();
                    return memory;
                })
                .orElse(defaultValue);
    }
}
