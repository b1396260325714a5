// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.Values;
import dev.muster.config.Yaml;
import dev.muster.config.check.FailureThreshold;
import dev.muster.config.document.Problems;
import dev.muster.config.document.Section;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.manifest.Manifest.Memory;
import dev.muster.keeper.manifest.Manifest.Probe;
import dev.muster.keeper.manifest.Manifest.Restart;
import dev.muster.keeper.manifest.Manifest.Route;
import dev.muster.keeper.manifest.Manifest.Target;
import java.net.URI;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/**
 * Parses the text of a manifest. Not thread-safe.
 */
final class ManifestReader {
    private static final Duration MIN_DURATION = Duration.ofMillis(50);
    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_WEIGHT = 65_535;
    private static final int DEFAULT_WEIGHT = 100;
    private static final Pattern GRPC_SERVICE = Pattern.compile("[A-Za-z0-9_.-]{0,100}");

    private static final List<String> PROCESS_KEYS = List.of(
            "environment",
            "folder",
            "pid-file",
            "stop",
            "reload",
            "check",
            "alive",
            "grace",
            "restart",
            "memory",
            "routes");

    private final String unit;
    private final HostFiles files;
    private final Set<String> ports = new HashSet<>();

    private ManifestReader(String unit, HostFiles files) {
        this.unit = unit;
        this.files = files;
    }

    /**
     * Parses a manifest.
     *
     * @param host the keeper's host name, which replaces <code>${host}</code>
     * @throws ManifestException if there are problems; contains all of them
     */
    static Manifest read(String unit, String host, String text, HostFiles files, Problems problems)
            throws ManifestException {
        if (!NameRules.isName(unit)) {
            problems.add("the name of the unit: " + unit + " (expected: " + NameRules.NAME_EXPECTED + ")");
        }
        Optional<MappingNode> root = root(text, problems);
        ManifestException.throwIfAny(problems);
        Section top = new Section(root.orElseThrow(), value -> value.replace("${host}", host), problems);
        Manifest manifest = new ManifestReader(unit, files).manifest(top, new Manifest.Source(host, text));
        if (problems.count() == 0 && top.has("argv") && !manifest.hasProcess()) {
            top.addProblem("argv", "empty (expected: [/path/to/program, argument])");
        }
        ManifestException.throwIfAny(problems);
        return manifest;
    }

    private static Optional<MappingNode> root(String text, Problems problems) {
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

    private Manifest manifest(Section top, Manifest.Source source) {
        Kind kind = top.get("kind", Kind.SERVICE, Values.oneOf(Kind.class));
        Optional<Listing> listing = listing(top);
        if (!top.has("argv")) {
            checkUnitWithoutProcess(top, listing);
        }
        Optional<Path> pidFile = top.find("pid-file", ManifestReader::absolute);
        Manifest manifest = new Manifest(
                unit,
                kind,
                argv(top, "argv"),
                environment(top),
                folder(top),
                after(top),
                listing,
                pidFile,
                argv(top, "stop"),
                argv(top, "reload"),
                argv(top, "check"),
                probe(top, "ready"),
                probe(top, "alive"),
                top.get("start", Duration.ofSeconds(90), Values.duration(MIN_DURATION, NameRules.DAY)),
                top.get(
                        "drain",
                        listing.isPresent() ? Duration.ofSeconds(2) : Duration.ZERO,
                        Values.duration(Duration.ZERO, NameRules.DAY)),
                top.get("grace", Duration.ofSeconds(10), Values.duration(MIN_DURATION, NameRules.DAY)),
                restart(top),
                memory(top),
                routes(top),
                source);
        top.reportUnknownKeys();
        if ((manifest.check().isEmpty() || manifest.reload().isEmpty())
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

    private List<String> argv(Section section, String key) {
        List<String> argv = section.list(key);
        if (argv.isEmpty()) {
            return argv;
        }
        if (!isProgram(argv.get(0))) {
            section.addProblem(key, argv.get(0) + " (expected: the absolute path of a program that can be executed)");
        }
        argv.forEach(argument -> checkVariables(section, key, argument));
        return argv;
    }

    private boolean isProgram(String text) {
        try {
            return files.isProgram(absolute(text));
        } catch (IllegalArgumentException noAbsolutePath) {
            return false;
        }
    }

    private Map<String, String> environment(Section top) {
        Map<String, String> environment = top.map("environment");
        environment.forEach((name, value) -> {
            if (name.isEmpty() || name.contains("=")) {
                top.addProblem("environment", "name " + name + " (expected: a name without '=')");
            }
            checkVariables(top, "environment", value);
        });
        return Map.copyOf(environment);
    }

    private Path folder(Section top) {
        Path folder = top.get("folder", Path.of("/"), ManifestReader::absolute);
        if (!files.isFolder(folder)) {
            top.addProblem("folder", folder + " (expected: a folder that exists)");
        }
        return folder;
    }

    private List<String> after(Section top) {
        List<String> after = top.list("after");
        for (String other : after) {
            if (!NameRules.isName(other) || other.equals(unit)) {
                top.addProblem("after", other + " (expected: the name of another unit)");
            }
        }
        return after;
    }

    // ---- registration ---------------------------------------------------------------------------------------------

    private Optional<Listing> listing(Section top) {
        return top.section("register").map(section -> {
            Listing listing = new Listing(
                    section.get("namespace", "", NameRules::name),
                    section.required("service", NameRules::service),
                    section.get("id", unit, NameRules::nonEmpty),
                    section.get("zone", "", Function.identity()),
                    section.get("version", "", Function.identity()),
                    section.get("weight", DEFAULT_WEIGHT, Values.number(1, MAX_WEIGHT)),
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
        Optional<Path> file = block.find("file", ManifestReader::absolute);
        if (file.map(Path::getParent).filter(files::isFolder).isEmpty()) {
            block.addProblem(
                    "file", "missing, or in no folder (expected: the absolute path of a file that the proxy reads)");
        }
        Optional<Path> template = block.find("template", ManifestReader::absolute);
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

    // ---- probes ---------------------------------------------------------------------------------------------------

    private Optional<Probe> probe(Section top, String key) {
        return top.section(key).flatMap(section -> {
            List<Target> targets = Stream.of(tcp(section), http(section), grpc(section), exec(section))
                    .flatMap(Optional::stream)
                    .toList();
            FailureThreshold threshold = section.get("failures", FailureThreshold.DEFAULT, FailureThreshold::parse);
            Duration every = section.get("every", Duration.ofMillis(500), Values.duration(MIN_DURATION, NameRules.DAY));
            Duration timeout =
                    section.get("timeout", Duration.ofSeconds(1), Values.duration(MIN_DURATION, NameRules.DAY));
            section.reportUnknownKeys();
            if (targets.size() != 1) {
                top.addProblem(key, targets.size() + " targets (expected: one of tcp, http, grpc, exec)");
                return Optional.empty();
            }
            return Optional.of(new Probe(targets.get(0), every, timeout, threshold.failures(), threshold.window()));
        });
    }

    private Optional<Target> tcp(Section section) {
        return section.find("tcp", Function.identity()).map(address -> {
            String[] hostAndPort = hostAndPort(section, "tcp", address);
            return new Target.Tcp(hostAndPort[0], hostAndPort[1]);
        });
    }

    private Optional<Target> grpc(Section section) {
        return section.find("grpc", Function.identity()).map(text -> {
            String[] parts = text.split("/", 2);
            String[] hostAndPort = hostAndPort(section, "grpc", parts[0]);
            String service = parts.length == 1 ? "" : parts[1];
            if (!GRPC_SERVICE.matcher(service).matches()) {
                section.addProblem("grpc", text + " (expected: host:port, or host:port/package.Service)");
            }
            return new Target.Grpc(hostAndPort[0], hostAndPort[1], service);
        });
    }

    private String[] hostAndPort(Section section, String key, String address) {
        checkVariables(section, key, address);
        // Not the shared parser of addresses, because this one can still contain ${port.NAME}.
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        if (colon <= 0 || !(port.startsWith("${") || port.matches("[0-9]{1,5}"))) {
            section.addProblem(key, address + " (expected: host:port, for instance 127.0.0.1:${port.http})");
        }
        return new String[] {address.substring(0, Math.max(colon, 0)), port};
    }

    private Optional<Target> http(Section section) {
        return section.find("http", Function.identity()).map(url -> {
            checkVariables(section, "http", url);
            if (!isHttp(url.replaceAll("\\$\\{[^}]*}", "1"))) {
                section.addProblem(
                        "http", url + " (expected: a URL, for instance http://127.0.0.1:${port.http}/health)");
            }
            return new Target.Http(url);
        });
    }

    private Optional<Target> exec(Section section) {
        List<String> argv = argv(section, "exec");
        return argv.isEmpty() ? Optional.empty() : Optional.of(new Target.Exec(argv));
    }

    /** {@link URI} finds no host in a URL whose host name has an underscore, but connections to it work. */
    private static boolean isHttp(String url) {
        try {
            URI uri = URI.create(url.replace('_', 'a'));
            return uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    // ---- policies -------------------------------------------------------------------------------------------------

    private static Restart restart(Section top) {
        Restart defaultValue = new Restart(Duration.ofSeconds(1), Duration.ofSeconds(30), 5, Duration.ofMinutes(1));
        return top.section("restart")
                .map(section -> {
                    Restart restart = new Restart(
                            section.get(
                                    "backoff", defaultValue.backoff(), Values.duration(MIN_DURATION, NameRules.DAY)),
                            section.get("most", defaultValue.most(), Values.duration(MIN_DURATION, NameRules.DAY)),
                            section.get("budget", defaultValue.budget(), Values.number(0, 1_000)),
                            section.get(
                                    "window",
                                    defaultValue.window(),
                                    Values.duration(Duration.ofSeconds(1), NameRules.DAY)));
                    section.reportUnknownKeys();
                    return restart;
                })
                .orElse(defaultValue);
    }

    private static Memory memory(Section top) {
        Memory defaultValue = new Memory(15, Optional.empty(), 3, Optional.empty());
        return top.section("memory")
                .map(section -> {
                    Memory memory = new Memory(
                            section.get("growth", defaultValue.growthPercent(), Values.number(1, 100)),
                            section.find("cap", Values.size(64L << 10, 1L << 40)),
                            section.get("restarts", defaultValue.restarts(), Values.number(0, 100)),
                            section.find("early", Values::bool));
                    section.reportUnknownKeys();
                    return memory;
                })
                .orElse(defaultValue);
    }

    private static Path absolute(String text) {
        Path path = Path.of(text);
        if (!path.isAbsolute()) {
            throw new IllegalArgumentException("an absolute path");
        }
        return path;
    }

    private void checkVariables(Section section, String key, String text) {
        Template.unknown(text, ports)
                .ifPresent(unknown -> section.addProblem(
                        key, unknown + " (expected: ${port.NAME} of an endpoint; endpoints here: " + ports + ")"));
    }
}
