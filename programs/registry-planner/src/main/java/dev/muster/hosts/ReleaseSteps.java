// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.host.control.Attribution;
import dev.muster.hosts.local.PemFiles;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.ServiceChange;
import dev.muster.hosts.ssh.Answer;
import dev.muster.hosts.ssh.Call;
import dev.muster.planner.AnswerTopic;
import dev.muster.planner.step.Admission;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The steps of the commands for one service. The first steps of a plan name the service for the later ones. For one thread. */
final class ReleaseSteps {
    private final StepContext context;
    private final HostCaller hosts;
    private final Optional<Artifact> artifact;

    private String service = "";
    private String user = "";
    private String manifest = "";
    private Optional<DeploymentLock> lock = Optional.empty();

    /** Only {@code deploy} has an artifact. */
    ReleaseSteps(StepContext context, Optional<Artifact> artifact) {
        this.context = context;
        this.hosts = context.hosts();
        this.artifact = artifact;
    }

    void setService(String name, String itsUser) {
        service = name;
        user = itsUser;
    }

    /** Sets the manifest for the hosts. */
    void setManifest(String text) {
        manifest = text;
    }

    /** Takes the lock until the end of the command. */
    void lock(String host, String name) {
        lock = Optional.of(DeploymentLock.take(context, service, host, name));
    }

    // ---- questions --------------------------------------------------------------------------------------------------

    /**
     * Asks the targets for the state of the service. {@code release} and {@code checksum} identify the files that are
     * to be deployed, and are empty if there are none.
     */
    void survey(AnswerTopic topic, List<String> targets, String release, String checksum) {
        context.ask(topic, targets, new HostQuery.SurveyService(service, user, release, checksum));
    }

    void checkRollback(List<String> targets, String release) {
        context.ask(AnswerTopic.CHECK, targets, new HostQuery.CheckRollback(service, release));
    }

    // ---- preparation ------------------------------------------------------------------------------------------------

    /** Grants the service its access to the registry. Returns the reason of a failure. */
    Optional<String> admit(Admission admission, Duration timeout) throws IOException, InterruptedException {
        Optional<String> problem = admit(admission, timeout, List.of());
        return problem.isPresent() || admission.namespace().isEmpty()
                ? problem
                : admit(admission, timeout, List.of("--namespace=" + admission.namespace()));
    }

    private Optional<String> admit(Admission admission, Duration timeout, List<String> options)
            throws IOException, InterruptedException {
        List<String> words =
                new ArrayList<>(List.of("access", "admit", admission.service(), "--no-issue", "--no-adopt"));
        words.addAll(options);
        admission.keyspaces().forEach(keyspace -> words.addAll(List.of("--keyspace", keyspace)));
        words.add("--timeout=" + timeout.toSeconds() + "s");
        return OperatorCommand.run(context, admission.endpoints(), words).problem();
    }

    /**
     * Revokes the service's access to the registry with a command that runs on the operator's machine, and gives the
     * planner the outcome.
     */
    void dismiss(String host, String endpoints, List<String> keepers) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("tour", "dismiss-service", service));
        keepers.forEach(keeper -> words.add("--removed-from=" + keeper));
        OperatorCommand result = OperatorCommand.run(context, endpoints, words);
        result.problem()
                .ifPresentOrElse(
                        problem -> context.planning().failed(AnswerTopic.DISMISSAL, host, List.of(problem)),
                        () -> context.planning()
                                .answered(
                                        AnswerTopic.DISMISSAL,
                                        host,
                                        List.of(result.output().isEmpty() ? "complete" : "runs " + result.output())));
    }

    void deleteLocalFiles(List<String> names) throws IOException {
        for (String name : names) {
            Files.deleteIfExists(context.tls().file(name));
        }
    }

    void confirmDeletion(List<String> targets, String directory) {
        String data = "the data of " + service + " in " + directory + " on " + String.join(" ", targets);
        if (!context.terminal().confirms("Delete " + data + "?")) {
            throw context.terminal()
                    .refusal(List.of("this would delete " + data + " (expected: --yes to delete it, or --keep-data)"));
        }
    }

    /** Creates an empty marker file with this name in the TLS directory. */
    void note(String name) throws IOException {
        Files.write(context.tls().file(name), new byte[0]);
    }

    void noteHosts(List<String> targets) throws IOException {
        for (String host : targets) {
            note(service + "@" + Arguments.nameOf(host) + ".deployed");
        }
    }

    void prepare(List<String> targets, String itsUser) {
        beforeChanges(
                targets, "its user cannot be created", Call.of(new ServiceChange.PrepareService(service, itsUser)));
    }

    void noteKeyspaces(List<String> targets, List<String> keyspaces) {
        beforeChanges(
                targets, "its keyspaces cannot be noted", Call.of(new ServiceChange.NoteKeyspaces(service, keyspaces)));
    }

    void copy(List<String> targets, String release, String checksum) {
        Call call = new Call(
                new ServiceChange.CopyRelease(service, release, checksum),
                artifact.orElseThrow().files()::writeArchive);
        beforeChanges(targets, "the release cannot be copied", call);
    }

    /** Validates the manifest on each target, and prints the warnings. */
    void checkManifest(List<String> targets) {
        requireLock();
        HostAnswers answers = hosts.together(targets, new HostQuery.CheckManifest(service, manifest));
        boolean isInvalid =
                answers.failed().stream().allMatch(host -> answers.of(host).code() == CommandFailure.REFUSED);
        context.terminal()
                .refuse(answers.problems(
                        service + ": its manifest " + (isInvalid ? "is invalid" : "cannot be checked")));
        answers.byHost()
                .forEach((host, answer) ->
                        answer.errors().forEach(line -> context.terminal().printError(host + ": " + line)));
    }

    /**
     * Installs the certificate of the service {@code name} on the targets. The name is a parameter because
     * {@code renew} uses this step too, without an earlier step that sets the service.
     */
    void installCertificate(List<String> targets, String name) {
        PemFiles files = context.tls()
                .select()
                .with(name, PemFiles.CERTIFICATE, PemFiles.KEY)
                .read();
        hosts.everywhere(targets, new ServiceChange.InstallServiceCertificate(name, files));
    }

    /** Calls all targets, and refuses the command if the call fails on one. */
    private HostAnswers beforeChanges(List<String> targets, String problem, Call call) {
        requireLock();
        HostAnswers answers = hosts.together(targets, host -> call);
        context.terminal().refuse(answers.problems(service + ": " + problem));
        return answers;
    }

    // ---- changes ----------------------------------------------------------------------------------------------------

    void deploy(String host, String release, String former) {
        Optional<Secrets> secrets = settings().secrets();
        String label = settings().label().isEmpty() && !release.equals(former)
                ? artifact.orElseThrow().label()
                : settings().label();
        ServiceChange request = new ServiceChange.Deploy(
                service,
                release,
                former,
                manifest,
                secrets.isPresent(),
                operator().withLabel(label));
        change(
                AnswerTopic.SWITCH,
                host,
                new Call(request, secrets.map(Secrets::asInput).orElse(Call.Input.NONE)));
    }

    void verify(String host, String release) throws IOException, InterruptedException {
        Optional<String> problem =
                settings().verification().orElseThrow().problem(context, service, manifest, host, release);
        problem.ifPresent(reason -> context.terminal().say("the verification of " + host + " has failed: " + reason));
        record(AnswerTopic.VERIFY, host, problem.isEmpty());
    }

    void rollBack(String host, String release, String former) {
        change(AnswerTopic.SWITCH, host, Call.of(new ServiceChange.RollBack(service, release, former, operator())));
    }

    void takeBack(String host, String former) {
        change(
                AnswerTopic.RETURN,
                host,
                Call.of(new ServiceChange.ReturnTo(
                        service, former, settings().secrets().isPresent(), operator())));
    }

    void restart(String host) {
        change(AnswerTopic.SWITCH, host, Call.of(new ServiceChange.RestartService(service, operator())));
    }

    void remove(String host, boolean deletesHome, boolean hasConsent) {
        change(
                AnswerTopic.SWITCH,
                host,
                Call.of(new ServiceChange.RemoveService(service, user, deletesHome, hasConsent, operator())));
    }

    private ServiceSettings settings() {
        return context.arguments().service();
    }

    private static Attribution operator() {
        return Attribution.of(System.getenv()).withLabel("");
    }

    /** Shows the progress on one host, and records the outcome. */
    private void change(AnswerTopic topic, String host, Call call) {
        requireLock();
        Consumer<String> progress = line -> context.terminal().printError(host + ": " + line);
        record(topic, host, hosts.follow(host, call, progress, progress) == 0);
    }

    private void record(AnswerTopic topic, String host, boolean hasSucceeded) {
        if (hasSucceeded) {
            context.planning().answered(topic, host, List.of("complete"));
        } else {
            context.planning().failed(topic, host, List.of());
        }
    }

    /** Notes the end of the command on a host, and deletes the surplus releases. */
    void finish(String host, List<String> surplus, List<String> shared) {
        requireLock();
        Answer answer = hosts.ask(host, new ServiceChange.FinishRelease(service, surplus, shared));
        if (answer.hasFailed()) {
            throw new CommandFailure(
                    CommandFailure.INCOMPLETE,
                    host + ": cannot note the end of the command: " + answer.errorText() + ". Run this command again");
        }
        answer.errors().forEach(line -> context.terminal().printError(host + ": " + line));
    }

    private void requireLock() {
        lock.orElseThrow().require();
    }
}
