// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import dev.muster.config.ValueParsers;
import dev.muster.config.node.Endpoints;
import dev.muster.host.rights.UserIds;
import dev.muster.keeper.manifest.NameRules;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the command line of {@code muster keeper run}. Reports all problems together. Not thread-safe. */
final class Options {
    static final String HELP = """
            muster keeper run [OPTIONS]
              --manifests DIRECTORY    the manifests, one *.yaml for each unit (/etc/muster/keeper)
              --data DIRECTORY         the state of the keeper (/var/lib/muster-keeper)
              --endpoints HOST:PORT,.. client ports of the nodes; "none": without a registry
                                       (MUSTER_ENDPOINTS, else peers in the file MUSTER_CONFIG or
                                       /etc/muster/muster.yaml, else 127.0.0.1, ports 7440, 7450 and 7460)
              --cacert FILE            encrypts connections to the nodes, and trusts the certificate authorities in
                                       this PEM file (MUSTER_CACERT)
              --cert FILE              the certificate of this keeper (MUSTER_CERT)
              --key FILE               the private key of the certificate (MUSTER_KEY)
              --host NAME              by which this keeper is listed (the host's name)
              --archive DIRECTORY      bundles of incidents (bundles in --data)
              --namespace NAME         of units that name none (default)
              --lease DURATION         how long units stay listed while no keeper runs, 1s to 1h (10s)
              --token-file FILE        the token of this keeper (MUSTER_TOKEN_FILE, or the token in MUSTER_TOKEN)
              --ports FIRST-LAST       given to endpoints with port: auto (22000-22999)
              --default-user NAME      of units that name none, for a keeper that runs as root; all units may then
                                       bind ports below 1024, and --data is taken over if it belongs to that user
              --shutdown-at-exit       SIGTERM drains and stops all units; the default for the first process of a container
              --daemon                 runs in the background and watches itself, where no init system does;
                                       its output is in keeper.log, its process id in keeper.pid of --data
            muster keeper validate [-w FORMAT] [--default-user NAME] FILE|DIRECTORY
              reads manifests and says what is wrong, or what it understood: as a table, json, or simple,
              which is tab-separated; the default user is that of the keeper in
              MUSTER_KEEPER_DATA or /var/lib/muster-keeper""";

    static final String DEFAULT_DATA = "/var/lib/muster-keeper";

    private static final Pattern PORTS = Pattern.compile("([0-9]{1,5})-([0-9]{1,5})");
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");
    private static final int MAX_PORT = 65_535;
    /** The path of a Unix domain socket is limited to 108 bytes. */
    private static final int MAX_DATA_PATH_CHARS = 90;

    private final Map<String, String> given = new HashMap<>();
    private final List<String> problems = new ArrayList<>();

    private Options() {}

    /**
     * Parses the arguments after {@code run}.
     *
     * @param warnings receives one line for each secret that is not protected
     * @throws IllegalArgumentException if there are problems, with one line for each
     */
    static KeeperConfig read(List<String> arguments, Map<String, String> environment, Consumer<String> warnings) {
        Options options = new Options();
        options.collect(arguments);
        int[] ports = options.get("ports", "22000-22999", Options::ports);
        Path data = options.get("data", DEFAULT_DATA, Options::dataFolder);
        KeeperConfig config = new KeeperConfig(
                options.get("manifests", "/etc/muster/keeper", Options::folder),
                data,
                options.get("archive", data.resolve("bundles").toString(), Options::folder),
                options.get(
                        "endpoints",
                        String.join(",", Endpoints.find(null, environment).addresses()),
                        Options::endpoints),
                options.get("host", hostName(), NameRules::name),
                options.get("namespace", "default", Function.identity()),
                options.get("lease", "10s", ValueParsers.duration(Duration.ofSeconds(1), Duration.ofHours(1))),
                ports[0],
                ports[1],
                options.get("token-file", "", file -> TokenFile.find(file, environment, warnings)),
                options.tls(environment),
                options.defaultUser());
        options.given.keySet().forEach(name -> options.problems.add("--" + name + ": unknown (see --help)"));
        if (!options.problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", options.problems));
        }
        config.tls().flatMap(TlsFiles::key).flatMap(SecretFile::warning).ifPresent(warnings);
        return config;
    }

    /**
     * Parses {@code --default-user}. An empty value is refused, because an unset variable in a script would otherwise make the units
     * run as root.
     */
    private Optional<String> defaultUser() {
        Optional<String> name = Optional.ofNullable(given.remove("default-user"));
        if (name.isPresent() && !UserIds.keeperIsRoot()) {
            problems.add(
                    DefaultUser.OPTION + ": this keeper cannot change its user (expected: a keeper that runs as root)");
            return Optional.empty();
        }
        try {
            return name.map(DefaultUser::parse);
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private Optional<TlsFiles> tls(Map<String, String> environment) {
        String authorities = get("cacert", environment.getOrDefault("MUSTER_CACERT", ""), Function.identity());
        String certificate = get("cert", environment.getOrDefault("MUSTER_CERT", ""), Function.identity());
        String key = get("key", environment.getOrDefault("MUSTER_KEY", ""), Function.identity());
        try {
            return TlsFiles.parse(authorities, certificate, key);
        } catch (IllegalArgumentException e) {
            problems.add("--cacert, --cert, --key: " + e.getMessage());
            return Optional.empty();
        }
    }

    private void collect(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String[] sides = arguments.get(i).split("=", 2);
            if (!sides[0].startsWith("--")) {
                problems.add(arguments.get(i) + " (expected: --name value)");
            } else if (sides.length == 2) {
                given.put(sides[0].substring(2), sides[1]);
            } else if (i + 1 < arguments.size()) {
                given.put(sides[0].substring(2), arguments.get(++i));
            } else {
                problems.add(sides[0] + ": without a value");
            }
        }
    }

    private <T> T get(String name, String defaultValue, Function<String, T> parser) {
        String text = given.remove(name);
        try {
            return parser.apply(text == null ? defaultValue : text);
        } catch (IllegalArgumentException e) {
            problems.add("--" + name + ": " + text + " (expected: " + e.getMessage() + ")");
            return parser.apply(defaultValue);
        }
    }

    private static Path folder(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("a folder");
        }
        return Path.of(text).toAbsolutePath().normalize();
    }

    private static Path dataFolder(String text) {
        Path folder = folder(text);
        if (folder.toString().length() > MAX_DATA_PATH_CHARS) {
            throw new IllegalArgumentException("a path of up to " + MAX_DATA_PATH_CHARS + " characters");
        }
        return folder;
    }

    private static List<String> endpoints(String text) {
        List<String> endpoints = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(endpoint -> !endpoint.isEmpty())
                .toList();
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("host:port of each node, with commas between them, or none");
        }
        return endpoints.equals(List.of("none")) ? List.of() : endpoints;
    }

    /** The host name in lower case, or "host" if the registry would reject it. */
    static String hostName() {
        try {
            String name = Files.readString(HOST_NAME).strip().toLowerCase(Locale.ROOT);
            return NameRules.isName(name) ? name : "host";
        } catch (IOException e) {
            return "host";
        }
    }

    private static int[] ports(String text) {
        Matcher matcher = PORTS.matcher(text);
        if (matcher.matches()) {
            int first = Integer.parseInt(matcher.group(1));
            int last = Integer.parseInt(matcher.group(2));
            if (first >= 1 && first <= last && last <= MAX_PORT) {
                return new int[] {first, last};
            }
        }
        throw new IllegalArgumentException("the first and the last, for instance 22000-22999");
    }
}
