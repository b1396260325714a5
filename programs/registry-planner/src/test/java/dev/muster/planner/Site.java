// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.ReleaseStep;
import dev.muster.planner.step.Step;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Simulated hosts, and the program: executes plans as {@code dev.muster.hosts.StepExecutor} does. Fails when a step costs the
 * majority, names a host that did not answer, or mixes clusters.
 */
final class Site {
    static final int INTERRUPTED = 130;

    final Map<String, Machine> machines = new TreeMap<>();
    /** The members of each cluster that was founded. Its number is the index plus one. */
    final List<Set<String>> clusters = new ArrayList<>();

    /** The names of the certificates that have access. */
    final Set<String> admitted = new TreeSet<>();

    /** The locks that other commands hold. */
    final Set<String> locks = new TreeSet<>();

    /** The answers about {@link AnswerTopic#KEYSPACES}, by host. */
    final Map<String, List<String>> notes = new HashMap<>();

    /** The answer about {@link AnswerTopic#ACCESS}. */
    List<String> access = List.of("complete");

    Keys keys = new Keys();
    /** Whether hosts confirm a majority that exists. */
    boolean confirmsMajority = true;
    /** Whether the operator answers the question before a deletion with yes. */
    boolean confirmsDeletion;
    /** Whether hosts can ask the nodes for their status. */
    boolean canAsk = true;

    boolean tellsVersions = true;
    int featureLevel = 6;
    /** The number of changes after which the script is killed. */
    int changesLeft = Integer.MAX_VALUE;
    /** Runs before each step. */
    Runnable meanwhile = () -> {};

    private int authorities;

    /**
     * How a command ended.
     *
     * @param text its messages
     * @param steps each as "action HOST,... ARGUMENT..."
     */
    record Result(int code, String text, List<String> steps) {
        List<String> steps(String... actions) {
            return steps.stream()
                    .filter(step -> List.of(actions).contains(step.substring(0, step.indexOf(' '))))
                    .toList();
        }

        List<String> restarts() {
            return steps("restart", "restart_idle", "restart_node");
        }
    }

    /** Creates empty hosts. */
    Site(String... names) {
        for (String name : names) {
            machines.put(name, new Machine(name, name.contains(":") ? name : "10.0.0." + (machines.size() + 1)));
        }
    }

    /** Returns the hosts alpha to zeta, all empty. */
    static Site empty() {
        return new Site("alpha", "beta", "gamma", "delta", "epsilon", "zeta");
    }

    /** Returns these hosts with a cluster without TLS on alpha, beta and gamma. */
    static Site plaintext() {
        Site site = empty();
        site.succeeds("up alpha beta gamma --insecure");
        return site;
    }

    /** Returns the same with TLS. */
    static Site encrypted() {
        Site site = empty();
        site.succeeds("up alpha beta gamma");
        return site;
    }

    /** Returns the same with separate users, and with services on delta and epsilon. */
    static Site separate() {
        Site site = empty();
        site.succeeds("setup alpha beta gamma --services=delta,epsilon");
        return site;
    }

    Machine host(String destination) {
        return Objects.requireNonNull(machines.get(Host.nameOf(destination)), destination);
    }

    List<Machine> installed() {
        return machines.values().stream()
                .filter(machine -> !machine.node.isEmpty())
                .toList();
    }

    Result succeeds(String command) {
        return ends(0, command);
    }

    Result ends(int code, String command) {
        Result result = run(command);
        assertThat(result.code()).as(result::text).isEqualTo(code);
        return result;
    }

    /** Returns the messages of a command that is refused before it has changed anything. */
    String refuses(String command) {
        Result result = ends(PlanBuilder.REFUSED, command);
        assertThat(result.steps())
                .isEqualTo(result.steps(
                        "ask_services", "ask_versions", "service", "lock", "ask_releases", "ask_check", "say", "fail"));
        assertThat(result.text()).endsWith("nothing was started or stopped\n");
        return result.text();
    }

    /** Runs a command line. Options with a value have the form {@code --restore=CHECKSUM}. */
    Result run(String command) {
        return new Run(request(command)).toEnd();
    }

    private static Request request(String command) {
        List<String> words = List.of(command.split(" ", -1));
        List<String> facts = new ArrayList<>(List.of("command " + words.get(0), "release muster-9", "build 9"));
        List<String> hosts = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            if (word.equals("--authority") || word.equals("--drop-old")) {
                facts.add("command " + word.substring(2));
            } else if (word.startsWith("--")) {
                facts.add(word.substring(2)
                                .replace("restore", "backup")
                                .replace('=', ' ')
                                .replace(',', ' ')
                        + (word.contains("=") ? "" : " yes"));
            } else {
                hosts.add(word);
            }
        }
        if (Set.of("remove", "replace").contains(words.get(0))) {
            facts.add("lost " + hosts.remove(0));
        }
        if (Set.of("add", "replace").contains(words.get(0)) && !command.contains("--services")) {
            facts.add("new " + hosts.get(0));
            Collections.rotate(hosts, -1);
        }
        facts.add("hosts " + String.join(" ", hosts));
        return Request.of(new Facts(facts));
    }

    /** Lets nodes open their ports, join their cluster, or found one if all of their peers run without data. */
    void settle() {
        for (Machine machine : installed()) {
            if (machine.booting) {
                machine.booting = false;
                machine.state = Host.State.LISTENING;
            }
        }
        for (Machine machine : installed()) {
            if (machine.data == 0 && machine.state == Host.State.LISTENING) {
                joinOrFound(machine);
            }
        }
    }

    private void joinOrFound(Machine machine) {
        Peers peers = Peers.parse(machine.peers);
        List<Machine> running = peers.members().stream()
                .map(member -> host(member.name()))
                .filter(peer -> peer.state == Host.State.LISTENING)
                .toList();
        int cluster = running.stream().mapToInt(peer -> peer.data).max().orElse(0);
        if (cluster == 0
                && running.size() == peers.members().size()
                && running.stream().allMatch(peer -> peer.backup || !peer.guarded)) {
            clusters.add(new TreeSet<>(peers.nodes()));
            for (Machine founder : running) {
                founder.data = clusters.size();
                founder.backup = false;
            }
        } else if (cluster != 0 && clusters.get(cluster - 1).contains(machine.node)) {
            machine.data = cluster;
        }
    }

    private List<Machine> voters(int cluster) {
        return installed().stream()
                .filter(machine -> cluster != 0 && machine.data == cluster && machine.state == Host.State.LISTENING)
                .filter(machine -> clusters.get(cluster - 1).contains(machine.node))
                .toList();
    }

    private boolean hasMajority(int cluster) {
        return cluster != 0
                && voters(cluster).size() > clusters.get(cluster - 1).size() / 2;
    }

    boolean serves(Machine machine) {
        return hasMajority(machine.data) && voters(machine.data).contains(machine);
    }

    /** Whether a keeper runs on the host, and may register. */
    boolean hasAccess(Machine host) {
        return host.keeperRuns
                && (keys.trusted.isEmpty()
                        || (!host.certificates.isEmpty() && admitted.contains(host.certificates.get(0))));
    }

    /** Returns {@code restart_node} for the step {@code RestartNode}. */
    private static String nameOf(Step step) {
        return step.getClass()
                .getSimpleName()
                .replaceAll("(?<=.)([A-Z])", "_$1")
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the components of a step, and the items of those that are lists or records. Omits empty ones. */
    private static List<String> argumentsOf(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Object::toString).toList();
        }
        if (!value.getClass().isRecord()) {
            return value.equals("") ? List.of() : List.of(value.toString());
        }
        List<String> arguments = new ArrayList<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            try {
                arguments.addAll(argumentsOf(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(component.toString(), e);
            }
        }
        return List.copyOf(arguments);
    }

    /** Ends the script. */
    private static final class Exit extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int code;

        Exit(int code) {
            super(null, null, false, false);
            this.code = code;
        }
    }

    /** One call of the script. */
    private final class Run {
        private final Request request;
        private final TlsDirectorySnapshot folder = keys.describe();
        private final Map<AnswerTopic, Map<String, Facts>> answers = new HashMap<>();
        private final Map<Machine, String> nodes = new HashMap<>();
        private final Map<Machine, List<String>> identities = new HashMap<>();
        private final List<String> done = new ArrayList<>();
        private final StringBuilder text = new StringBuilder();
        private List<String> peers = List.of();
        private List<String> settings = List.of();
        private String lock = "";

        Run(Request request) {
            this.request = request;
        }

        Result toEnd() {
            request.hosts()
                    .forEach(host -> answer(AnswerTopic.SURVEY, host, host(host).survey(machines.values())));
            try {
                List<HostStep> steps;
                do {
                    steps = Planner.plan(new PlannerInput(request, folder, answers));
                    steps.forEach(this::carryOut);
                } while (!steps.isEmpty() && steps.get(steps.size() - 1).action() instanceof Question);
                return new Result(0, text.toString(), done);
            } catch (Exit exit) {
                return new Result(exit.code, text.toString(), done);
            }
        }

        private void answer(AnswerTopic topic, String host, Facts facts) {
            answers.computeIfAbsent(topic, first -> new HashMap<>()).put(host, facts);
        }

        private void carryOut(HostStep step) {
            meanwhile.run();
            String action = nameOf(step.action());
            List<String> words = argumentsOf(step.action());
            List<Machine> hosts = step.hosts().stream().map(Site.this::host).toList();
            done.add(action + " " + (String.join(",", step.hosts()) + " " + String.join(" ", words)).strip());
            if (!Set.of("ask_lost", "ask_services").contains(action)
                    && !(step.action() instanceof Question && request.command().concernsService())
                    && hosts.stream().anyMatch(host -> !host.error.isEmpty())) {
                throw new AssertionError("a step for a host that does not answer: " + step);
            }
            switch (action) {
                case "seat" -> nodes.put(hosts.get(0), words.get(0));
                case "peers" -> peers = words;
                case "settings" -> settings = words;
                case "say", "done", "print" -> text.append(words.get(0)).append('\n');
                case "fail" -> {
                    text.append(words.get(1)).append('\n');
                    throw new Exit(Integer.parseInt(words.get(0)));
                }
                case "ask_serving" -> step.hosts().forEach(host -> answer(AnswerTopic.SERVING, host, serving()));
                case "ask_versions" -> step.hosts().forEach(host -> answer(AnswerTopic.VERSIONS, host, versions()));
                case "ask_order" -> answer(AnswerTopic.ORDER, step.hosts().get(0), serving());
                case "ask_lost" ->
                    answer(AnswerTopic.LOST, step.hosts().get(0), hosts.get(0).survey(machines.values()));
                case "create_authority" -> change(() -> keys.create("ca" + ++authorities, words, clients()));
                case "replace_folder" ->
                    change(() -> {
                        keys.create("ca" + ++authorities, List.of(words.get(0).split(",", -1)), clients());
                        keys.replaced.addAll(words.subList(1, words.size()));
                        keys.trusted.addAll(keys.replaced);
                    });
                case "discard_certificate" -> change(() -> keys.discard(words.get(0)));
                case "issue" -> words.forEach(owner -> change(() -> keys.issue(List.of(owner))));
                case "add_authority" -> change(() -> keys.replaceAuthority("ca" + ++authorities));
                case "drop_authority" -> change(() -> keys.trusted.removeAll(keys.replaced));
                case "forget_authority" -> change(keys.replaced::clear);
                case "install_certificates" -> each(hosts, this::installCertificates);
                case "install_authorities" -> each(hosts, host -> host.authorities = List.copyOf(keys.trusted));
                case "restore" ->
                    each(hosts, host -> {
                        host.mark = words.get(0);
                        host.backup = host.data == 0;
                    });
                case "mark" -> each(hosts, host -> host.mark = words.get(0));
                case "unmark" -> each(hosts, host -> host.mark = "");
                case "configure" -> each(hosts, this::configure);
                case "start" -> each(hosts, this::start);
                case "await", "check" -> await(hosts);
                case "change_members" -> change(() -> changeMembers(hosts.get(0), words));
                case "stop" -> each(hosts, host -> takeDown(host, host::stop));
                case "require_majority" -> requireMajority(hosts);
                case "restart" ->
                    each(hosts, host -> {
                        configure(host);
                        takeDown(host, host::boot);
                    });
                case "restart_idle" -> each(hosts, this::restartIdle);
                case "restart_node" -> each(hosts, host -> takeDown(host, host::boot));
                case "identity" -> identities.put(hosts.get(0), words);
                case "ask_services" ->
                    step.hosts()
                            .forEach(host -> answer(
                                    AnswerTopic.SERVICES, host, host(host).survey(machines.values())));
                case "ask_units" ->
                    step.hosts().forEach(host -> answer(AnswerTopic.UNITS, host, new Facts(host(host).findings)));
                case "ask_access" -> {
                    answer(AnswerTopic.ACCESS, step.hosts().get(0), new Facts(access));
                    step.hosts().forEach(host -> answer(AnswerTopic.KEYSPACES, host, keyspaceNotes(host)));
                }
                case "renew" -> change(() -> keys.renewals++);
                case "install_client_certificates" -> each(hosts, this::installClientCertificates);
                case "guard" -> each(hosts, host -> host.guarded = true);
                case "allow_bootstrap" ->
                    each(hosts, host -> {
                        host.stop();
                        host.guarded = false;
                    });
                case "record_hosts" -> each(hosts, host -> host.inventory = words);
                case "separate" -> hosts.forEach(this::separate);
                case "start_keeper", "restart_keeper" ->
                    each(hosts, host -> {
                        assertThat(host.layout)
                                .as("the layout of %s", host.name)
                                .isEqualTo("separate");
                        host.endpoints = words.get(0);
                        host.keeperRuns = true;
                    });
                case "await_keepers" ->
                    hosts.forEach(host -> assertThat(hasAccess(host))
                            .as("%s has access", host.name)
                            .isTrue());
                case "shut_down" -> each(hosts, host -> host.keeperRuns = false);
                case "schedule_backups" -> each(hosts, this::scheduleBackups);
                case "install_notifiers" -> each(hosts, this::installNotifier);
                case "admit_keepers" -> changeAccess(hosts, () -> admitted.add(TlsDirectorySnapshot.KEEPER));
                case "admit" ->
                    words.forEach(word ->
                            changeAccess(hosts, () -> admitted.add(word.substring(0, word.indexOf('=')))));
                case "dismiss" -> words.forEach(name -> changeAccess(hosts, () -> admitted.remove(name)));
                case "retire_keeper" -> changeAccess(hosts, this::retireKeeper);
                case "revoke_tokens" -> each(hosts, host -> host.exposed = false);
                case "lock" -> lock(words.get(0));
                case "ask_releases" -> askService(AnswerTopic.RELEASES, hosts, service -> service.survey(words));
                case "ask_result" -> askService(AnswerTopic.RESULT, hosts, service -> service.survey(words));
                case "ask_check" -> askService(AnswerTopic.CHECK, hosts, service -> service.check(words.get(0)));
                case "create_note" -> change(() -> keys.files.add(words.get(0)));
                case "delete_local_files" -> words.forEach(file -> change(() -> keys.files.remove(file)));
                case "confirm_deletion" -> {
                    if (!confirmsDeletion) {
                        throw new Exit(PlanBuilder.REFUSED);
                    }
                }
                case "ask_verify" -> changeUnit(AnswerTopic.VERIFY, hosts, service -> service.verify(words.get(0)));
                case "ask_restart" -> changeUnit(AnswerTopic.SWITCH, hosts, DeployedService::restart);
                case "ask_remove" ->
                    changeUnit(
                            AnswerTopic.SWITCH,
                            hosts,
                            service -> service.remove(
                                    Boolean.parseBoolean(words.get(0)), Boolean.parseBoolean(words.get(1))));
                case "ask_dismiss" -> change(() -> answer(AnswerTopic.DISMISSAL, hosts.get(0).name, dismiss()));
                case "admit_service", "readmit_service" -> change(() -> admitted.addAll(words));
                case "prepare_service" -> changeService(hosts, service -> service.hasHome = true);
                case "install_service_certificate" ->
                    each(hosts, host -> {
                        assertThat(keys.files).contains(words.get(0) + "-key.pem");
                        assertThat(host.service(words.get(0)).hasHome).isTrue();
                        host.service(words.get(0)).certificate = Optional.of(keys.renewals);
                    });
                case "note_service_hosts" ->
                    each(hosts, host -> keys.files.add(request.service().name() + "@" + host.name + ".deployed"));
                case "note_keyspaces" -> changeService(hosts, service -> service.keyspaces.addAll(words));
                case "copy_release" -> changeService(hosts, service -> service.kept.add(words.get(0)));
                case "ask_deploy", "ask_rollback" -> {
                    String note = request.command().word() + " " + String.join(" ", words);
                    changeService(hosts, service -> service.pending = note);
                    changeUnit(AnswerTopic.SWITCH, hosts, service -> switchTo(service, words.get(0)));
                }
                case "ask_return" ->
                    changeUnit(AnswerTopic.RETURN, hosts, service -> {
                        service.accepted = service.accepted.filter(
                                digest -> request.serviceOptions().secrets().isEmpty());
                        return service.change(Command.ROLLBACK, words.get(0));
                    });
                case "finish_release" ->
                    changeService(hosts, service -> service.finish((ReleaseStep.FinishRelease) step.action()));
                case "credential",
                        "outcome",
                        "service",
                        "manifest",
                        "check_manifest",
                        "manifest_keys",
                        "install_programs",
                        "test_client_ports",
                        "restart_backups",
                        "restart_notifiers",
                        "forget_hosts",
                        "forget_host_at",
                        "show_variables",
                        "install_release",
                        "listen",
                        "test_ports",
                        "test_http_ports",
                        "await_certificates" -> {}
                default -> throw new AssertionError("no simulation of " + step);
            }
        }

        private List<String> switchTo(DeployedService service, String release) {
            if (request.command() == Command.DEPLOY) {
                return service.deploy(release, request.serviceOptions().secrets());
            }
            service.accepted = Optional.empty();
            return service.change(Command.ROLLBACK, release);
        }

        private Facts dismiss() {
            String name = request.service().name();
            List<String> others = machines.values().stream()
                    .filter(host -> !host.service(name).running.equals(ServiceState.NONE))
                    .map(host -> "runs " + host.name)
                    .toList();
            if (others.isEmpty()) {
                admitted.remove(name);
            }
            return new Facts(others.isEmpty() ? List.of("complete") : others);
        }

        private Facts keyspaceNotes(String host) {
            return new Facts(notes.getOrDefault(host, List.of("answered")));
        }

        private void change(Runnable change) {
            if (changesLeft-- == 0) {
                throw new Exit(INTERRUPTED);
            }
            change.run();
        }

        private void each(List<Machine> hosts, Consumer<Machine> change) {
            hosts.forEach(host -> change(() -> change.accept(host)));
        }

        private void lock(String name) {
            if (locks.contains(name)) {
                throw new Exit(8);
            }
            lock = name;
        }

        private void askService(
                AnswerTopic topic, List<Machine> hosts, Function<DeployedService, List<String>> question) {
            assertThat(lock.isEmpty()).as("no lock").isEqualTo(request.dryRun());
            for (Machine host : hosts) {
                List<String> facts = host.error.isEmpty()
                        ? question.apply(host.service(request.service().name()))
                        : List.of("error " + host.error);
                answer(topic, host.name, new Facts(facts));
            }
        }

        /** The keeper completes a change whose command is interrupted. */
        private void changeUnit(
                AnswerTopic topic, List<Machine> hosts, Function<DeployedService, List<String>> change) {
            change(() -> askService(topic, hosts, change));
            change(() -> {});
        }

        private void changeService(List<Machine> hosts, Consumer<DeployedService> change) {
            each(
                    hosts.stream().filter(host -> host.error.isEmpty()).toList(),
                    host -> change.accept(host.service(request.service().name())));
        }

        private Facts versions() {
            List<String> reports = installed().stream()
                    .filter(machine -> machine.error.isEmpty() && machine.state == Host.State.LISTENING)
                    .map(machine -> "runs " + machine.node + " " + featureLevel + " " + machine.version)
                    .toList();
            return new Facts(tellsVersions ? reports : List.of("error no JDK"));
        }

        /** The first node leads. */
        private Facts serving() {
            List<String> serving = installed().stream()
                    .filter(Site.this::serves)
                    .map(machine -> "serves " + machine.node)
                    .sorted()
                    .collect(Collectors.toCollection(ArrayList::new));
            Collections.rotate(serving, -1);
            return new Facts(canAsk ? serving : List.of("error no JDK"));
        }

        private void installCertificates(Machine host) {
            if (!keys.files.contains(nodes.get(host) + ".pem")) {
                throw new AssertionError("there is no certificate for " + host.name);
            }
            installClientCertificates(host);
            host.issuer = keys.trusted.get(0);
        }

        private List<String> clients() {
            return identities.isEmpty()
                    ? List.of(TlsDirectorySnapshot.KEEPER)
                    : identities.values().stream()
                            .flatMap(List::stream)
                            .distinct()
                            .toList();
        }

        private void installClientCertificates(Machine host) {
            host.certificates = identities.getOrDefault(host, List.of(TlsDirectorySnapshot.KEEPER));
            assertThat(host.certificates).allMatch(name -> keys.files.contains(name + ".pem"));
            assertThat(host.certificates.contains(TlsDirectorySnapshot.KEEPER))
                    .as(
                            "whether the keeper of %s, with the layout '%s', gets the shared certificate",
                            host.name, host.layout)
                    .isEqualTo(host.layout.isEmpty());
            host.authorities = List.copyOf(keys.trusted);
            host.renewals = keys.renewals;
        }

        /** Can be interrupted between its parts. */
        private void separate(Machine host) {
            assertThat(host.findings).noneMatch(finding -> finding.startsWith("problem"));
            change(() -> {
                host.exposed |= host.keeperRuns;
                host.layout = "converting";
            });
            change(() -> {
                boolean hadAccess = hasAccess(host) && installed().stream().anyMatch(Site.this::serves);
                if (!keys.trusted.isEmpty()) {
                    installClientCertificates(host);
                }
                assertThat(!hadAccess || hasAccess(host))
                        .as("the keeper of %s keeps its access", host.name)
                        .isTrue();
            });
            if (!host.node.isEmpty()) {
                change(() -> takeDown(host, host::stop));
                change(host::boot);
            }
            change(() -> host.layout = "separate");
        }

        private void scheduleBackups(Machine host) {
            assertThat(host.layout).isEqualTo("separate");
            if (!keys.trusted.isEmpty()) {
                assertThat(host.certificates)
                        .anyMatch(name -> name.startsWith("backup."))
                        .isSubsetOf(admitted);
            }
            host.savesBackups = true;
        }

        private void installNotifier(Machine host) {
            assertThat(host.layout).isEqualTo("separate");
            if (!keys.trusted.isEmpty()) {
                assertThat(host.certificates)
                        .anyMatch(name -> name.startsWith("muster-notifier."))
                        .isSubsetOf(admitted);
            }
            host.notifies = true;
        }

        private void changeAccess(List<Machine> via, Runnable change) {
            settle();
            assertThat(nodes)
                    .as("the hosts that may see the key of the operator")
                    .containsKey(via.get(0));
            if (installed().stream().noneMatch(Site.this::serves)) {
                throw new Exit(PlanBuilder.INCOMPLETE);
            }
            change(change);
        }

        private void retireKeeper() {
            if (machines.values().stream()
                    .noneMatch(host -> host.keeperRuns && host.certificates.contains(TlsDirectorySnapshot.KEEPER))) {
                admitted.remove(TlsDirectorySnapshot.KEEPER);
            }
        }

        private void configure(Machine host) {
            String node = Objects.requireNonNull(nodes.get(host));
            if (host.node.isEmpty()) {
                host.node = node;
                host.tls = !host.authorities.isEmpty();
                host.settings = settings;
                host.guarded = settings.contains("bootstrap: off");
                host.peers = peers;
            } else if (!host.peers.equals(peers)) {
                host.former = host.peers;
                host.peers = peers;
            }
            long owners = Peers.parse(peers).members().stream()
                    .mapToInt(member -> host(member.name()).data)
                    .filter(cluster -> cluster != 0)
                    .distinct()
                    .count();
            if (!host.node.equals(node) || owners > 1) {
                throw new AssertionError(
                        host.name + " with the node " + host.node + " gets the settings of another one: " + peers);
            }
        }

        private void start(Machine host) {
            if (host.node.isEmpty()) {
                throw new AssertionError(host.name + " has no node to start");
            }
            assertThat(host.layout).as("the layout of %s", host.name).isNotEqualTo("converting");
            host.keeperRuns = true;
            if (host.state != Host.State.LISTENING) {
                host.boot();
            }
        }

        private void restartIdle(Machine host) {
            configure(host);
            if (host.state == Host.State.LISTENING) {
                answer(AnswerTopic.SPARED, host.name, new Facts(List.of("listening")));
            } else {
                host.boot();
            }
        }

        private void takeDown(Machine host, Runnable stop) {
            boolean mustServe =
                    hasMajority(host.data) && clusters.get(host.data - 1).size() > 1 && !request.atOnce();
            stop.run();
            if (mustServe && !hasMajority(host.data)) {
                throw new AssertionError("without " + host.name + " there is no majority: " + done);
            }
        }

        private boolean hasPlannedMembers(Machine host) {
            return clusters.get(host.data - 1).equals(Peers.parse(peers).nodes());
        }

        private void await(List<Machine> hosts) {
            settle();
            if (!hosts.stream().allMatch(host -> serves(host) && hasPlannedMembers(host))) {
                throw new Exit(PlanBuilder.INCOMPLETE);
            }
        }

        /** Like {@code muster tour spare}, this is content with one of two nodes. */
        private void requireMajority(List<Machine> others) {
            settle();
            long healthy = others.stream()
                    .filter(host -> serves(host) && hasPlannedMembers(host))
                    .count();
            if (!confirmsMajority || healthy < Math.min(peers.size() / 2 + 1, peers.size() - 1)) {
                throw new Exit(PlanBuilder.INCOMPLETE);
            }
        }

        private void changeMembers(Machine via, List<String> words) {
            settle();
            if (!hasMajority(via.data)) {
                throw new Exit(PlanBuilder.INCOMPLETE);
            }
            Set<String> next = new TreeSet<>(clusters.get(via.data - 1));
            if (!words.get(0).equals("add")) {
                next.remove(words.get(1));
            }
            if (!words.get(0).equals("remove")) {
                next.add(words.get(words.size() - 1));
            }
            long running = nodes.keySet().stream()
                    .filter(host -> host.state == Host.State.LISTENING && next.contains(host.node))
                    .count();
            if (running <= next.size() / 2) {
                throw new Exit(PlanBuilder.INCOMPLETE);
            }
            clusters.set(via.data - 1, next);
        }
    }
}
