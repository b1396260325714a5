// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.config.HostPort;
import dev.muster.config.TextFile;
import dev.muster.config.TokenFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.ValueParsers;
import dev.muster.config.Yaml;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.document.ProblemCollector;
import dev.muster.config.document.Section;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/** Reads the configuration file of a mirror, and collects all problems with their line numbers. Each object reads one file. */
public final class MirrorSettingsReader {
    /**
     * The minimum of the setting {@code stale}, which is also the TTL of the mirror's lease. When a mirror is killed, two thirds of the
     * TTL remain, and the next mirror has to take over the lock and all copies within that time.
     */
    private static final Duration MIN_STALE = Duration.ofSeconds(30);

    private static final Duration DEFAULT_STALE = Duration.ofMinutes(5);
    private static final Duration DEFAULT_RETURN_AFTER = Duration.ofSeconds(30);
    private static final Duration MAX_TIME = Duration.ofMillis(Limits.MAX_TTL_MILLIS);
    private static final int MAX_BELOW = 100_000;
    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /** Opens the file with the token of a site. */
    @FunctionalInterface
    interface Tokens {
        Supplier<String> open(Path file, Consumer<String> warnings);
    }

    private final Path file;
    private final Map<String, String> environment;
    private final Tokens tokens;
    private final ProblemCollector problems;
    private final List<Site> sites = new ArrayList<>();
    private final List<FailoverRule> rules = new ArrayList<>();

    private MirrorSettingsReader(Path file, Map<String, String> environment, Tokens tokens, ProblemCollector problems) {
        this.file = file;
        this.environment = environment;
        this.tokens = tokens;
        this.problems = problems;
    }

    /** Returns the settings; empty if there are problems. Paths in the file are relative to its folder. */
    public static Optional<MirrorSettings> read(Path file, ProblemCollector problems) {
        return read(file, Map.of(), problems);
    }

    /** Like {@link #read(Path, ProblemCollector)}, with the environment variables by which a pod finds its API server. */
    public static Optional<MirrorSettings> read(Path file, Map<String, String> environment, ProblemCollector problems) {
        try {
            return parse(
                    file,
                    TextFile.read(file),
                    environment,
                    (path, warnings) -> TokenFile.open(path, System::nanoTime, warnings),
                    problems);
        } catch (UnreadableFileException e) {
            problems.add(e);
            return Optional.empty();
        }
    }

    /** Like {@link #read}, for the text of the file. Opens no file itself. */
    static Optional<MirrorSettings> parse(
            Path file, String text, Map<String, String> environment, Tokens tokens, ProblemCollector problems)
            throws UnreadableFileException {
        Node root = Yaml.read(text).orElse(null);
        if (!(root instanceof MappingNode mapping)) {
            problems.add("not a block (expected: the key sites, with a list)");
            return Optional.empty();
        }
        MirrorSettings read = new MirrorSettingsReader(file, environment, tokens, problems)
                .top(new Section(mapping, UnaryOperator.identity(), problems));
        return problems.count() == 0 ? Optional.of(read) : Optional.empty();
    }

    private MirrorSettings top(Section top) {
        top.forEachSection("sites", item -> sites.add(site(item)));
        if (sites.isEmpty() || sites.size() > MirrorNames.MAX_SITES) {
            top.addProblem("sites", sites.size() + " (expected: 1 to " + MirrorNames.MAX_SITES + " other sites)");
        }
        Duration stale = top.get("stale", DEFAULT_STALE, ValueParsers.duration(MIN_STALE, MAX_TIME));
        Duration returnAfter =
                top.get("return-after", DEFAULT_RETURN_AFTER, ValueParsers.duration(Duration.ZERO, MAX_TIME));
        top.section("failover").ifPresent(all -> all.keys().forEach(pattern -> addRule(all, pattern)));
        top.reportUnknownKeys();
        // Sort the most specific rule first: the order of keys means nothing in YAML, and tools such as Helm sort them.
        rules.sort(Comparator.<FailoverRule>comparingInt(rule -> exactness(rule, 0))
                .thenComparingInt(rule -> exactness(rule, 1))
                .reversed());
        return new MirrorSettings(sites, stale, returnAfter, rules);
    }

    /** Returns how specifically a rule names its namespace (part 0) or its service (part 1). */
    private static int exactness(FailoverRule rule, int part) {
        return rule.services().patterns().stream()
                .map(pattern -> pattern.split("/", 2)[part])
                .mapToInt(text -> text.endsWith("*") ? text.length() : Integer.MAX_VALUE)
                .min()
                .orElse(0);
    }

    private Site site(Section item) {
        String name = item.required("name", MirrorNames::siteName);
        for (Site other : sites) {
            if (!name.isEmpty()
                    && ((name + "-").startsWith(other.name() + "-")
                            || other.name().startsWith(name + "-"))) {
                item.addProblem(
                        "name",
                        name + " would share namespaces with the site " + other.name()
                                + " (expected: different names, and none that begins with another one and '-')");
            }
        }
        ServicePatterns services = patterns(item, "services", requiredList(item, "services", "[orders, 'shop/*']"));
        Site site = item.has(KubernetesSettings.KEY)
                ? kubernetes(item, name, services)
                : new Site(
                        name,
                        endpoints(item),
                        token(item, Optional.empty()),
                        tls(item, Optional.empty()),
                        services,
                        Optional.empty());
        item.reportUnknownKeys();
        return site;
    }

    private Site kubernetes(Section item, String name, ServicePatterns services) {
        if (!item.list("endpoints").isEmpty()) {
            item.addProblem("endpoints", "given beside 'kubernetes' (expected: one of both)");
        }
        KubernetesSettings settings = KubernetesSettings.read(item, MIN_STALE, environment);
        boolean isInPod = !settings.address().isEmpty()
                && item.get(KubernetesSettings.KEY, false, KubernetesSettings.IN_CLUSTER::equals);
        Optional<Path> account = isInPod ? Optional.of(SERVICE_ACCOUNT) : Optional.empty();
        return new Site(
                name,
                List.of(),
                token(item, account.map(folder -> folder.resolve("token"))),
                tls(item, account.map(folder -> folder.resolve("ca.crt"))),
                services,
                Optional.of(settings));
    }

    private List<String> endpoints(Section item) {
        List<String> endpoints = requiredList(item, "endpoints", "[alpha:7440, beta:7440, gamma:7440]");
        for (String endpoint : endpoints) {
            try {
                var _ = HostPort.parse(endpoint);
            } catch (IllegalArgumentException e) {
                item.addProblem("endpoints", endpoint + " (expected: " + e.getMessage() + ")");
            }
        }
        return endpoints;
    }

    private List<String> requiredList(Section item, String key, String example) {
        int before = problems.count();
        List<String> list = item.list(key);
        if (list.isEmpty() && problems.count() == before) {
            item.addProblem(key, "missing or empty (expected: a list such as " + example + ")");
        }
        return list;
    }

    private Optional<Supplier<String>> token(Section item, Optional<Path> fallback) {
        String key = "token-file";
        try {
            return path(item, key)
                    .or(() -> fallback)
                    .map(path -> tokens.open(path, text -> problems.warn(item.lineOf(key), text)));
        } catch (IllegalArgumentException e) {
            item.addProblem(key, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private Optional<TlsFiles> tls(Section item, Optional<Path> fallback) {
        String authorities =
                path(item, "cacert").or(() -> fallback).map(Path::toString).orElse("");
        UnaryOperator<String> named = key -> path(item, key).map(Path::toString).orElse("");
        try {
            return TlsFiles.parse(authorities, named.apply("cert"), named.apply("key"));
        } catch (IllegalArgumentException e) {
            item.addProblem(item.has("cacert") ? "cert" : "cacert", String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private Optional<Path> path(Section item, String key) {
        return item.find(key, file.toAbsolutePath()::resolveSibling);
    }

    private void addRule(Section all, String pattern) {
        ServicePatterns services = patterns(all, pattern, List.of(pattern));
        if (problems.count() == 0
                && sites.stream().noneMatch(site -> site.services().overlaps(services))) {
            all.addProblem(pattern, "is copied from no site (expected: a service that 'services' of a site selects)");
        }
        if (problems.count() == 0
                && rules.stream().anyMatch(rule -> rule.services().equals(services))) {
            all.addProblem(pattern, "has a rule in another spelling (expected: one rule)");
        }
        services.patterns().forEach(each -> warnOfCopies(all, pattern, each.substring(0, each.indexOf('/'))));
        int below = all.isSection(pattern)
                ? below(all.section(pattern).orElseThrow())
                : all.get(pattern, 1, MirrorSettingsReader::always);
        rules.add(new FailoverRule(services, below));
    }

    /**
     * Warns of a rule for a namespace that holds copies, which never applies. It is only a warning, because the other
     * rules of the file work.
     */
    private void warnOfCopies(Section all, String pattern, String namespace) {
        sites.stream()
                .filter(site -> site.claims(namespace))
                .forEach(site -> problems.warn(
                        all.lineOf(pattern),
                        "failover." + pattern + ": this rule is never used, because the namespaces " + site.name()
                                + " and "
                                + site.name() + "-* are for the copies of the site " + site.name()
                                + "; give the site another name"));
    }

    private static int below(Section rule) {
        int below = rule.get("below", 1, ValueParsers.number(1, MAX_BELOW));
        rule.reportUnknownKeys();
        return below;
    }

    private static int always(String text) {
        if (!text.equals(FailoverReport.ALWAYS)) {
            throw new IllegalArgumentException("{below: NUMBER} or always");
        }
        return FailoverRule.ALWAYS;
    }

    private static ServicePatterns patterns(Section section, String key, List<String> texts) {
        try {
            ServicePatterns parsed = ServicePatterns.parse(texts, ServiceName.DEFAULT_NAMESPACE);
            parsed.patterns().stream()
                    .filter(pattern -> ReservedNameRules.isNamespace(pattern.substring(0, pattern.indexOf('/'))))
                    .forEach(pattern -> section.addProblem(
                            key, pattern + " is never copied (expected: another namespace than muster and locks)"));
            return parsed;
        } catch (IllegalArgumentException e) {
            section.addProblem(key, String.valueOf(e.getMessage()));
            return ServicePatterns.ALL;
        }
    }
}
