// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.WebhookUrl;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Call;
import dev.muster.planner.AnswerTopic;
import dev.muster.planner.step.AccessStep;
import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.InstallationStep;
import dev.muster.planner.step.KeeperStep;
import dev.muster.planner.step.Message;
import dev.muster.planner.step.NodeStep;
import dev.muster.planner.step.Question;
import dev.muster.planner.step.ReleaseStep;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Executes each {@link Step}: the simple ones itself, and the others with the class for their subject. For one thread. */
final class StepExecutor {
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(30);
    /**
     * The timeout for admitting a service again. It is short because the service normally still has its rights, so the
     * deployment can go on even if the operator's machine cannot reach the nodes.
     */
    private static final Duration READMISSION_TIMEOUT = Duration.ofSeconds(5);

    private final StepTable table = new StepTable();
    private final StepContext context;
    private final Terminal terminal;
    private final HostCaller hosts;
    private final PlannedCluster cluster;
    private final InstallationSteps installation;
    private final NetworkSteps network;
    private final CertificateSteps certificates;
    private final NodeSteps nodes;
    private final AccessSteps access;
    private final ReleaseSteps releases;

    StepExecutor(StepContext context, InstallationSteps installation, ReleaseSteps releases) {
        this.context = context;

        this.terminal = context.terminal();
        this.hosts = context.hosts();
        this.cluster = context.cluster();
        this.installation = installation;
        this.network = new NetworkSteps(context);
        this.certificates = new CertificateSteps(context);
        this.nodes = new NodeSteps(context);
        this.access = new AccessSteps(context);
        this.releases = releases;
        addDeclarations();
        addMessages();
        addQuestions();
        addInstallationSteps();
        addCertificateSteps();
        addNodeSteps();
        addKeeperSteps();
        addAccessSteps();
        addReleaseSteps();
    }

    /**
     * Executes a step.
     *
     * @throws CommandFailure if the command cannot continue
     */
    void execute(HostStep step) throws IOException, InterruptedException {
        table.execute(step);
    }

    /** Returns the types of steps that this class cannot execute. There must be none. */
    List<Class<?>> missing() {
        return table.missing();
    }

    private void addDeclarations() {
        table.on(
                Declaration.Seat.class,
                (step, on) -> cluster.seat(on.get(0), new PlannedCluster.Seat(step.node(), step.endpoint())));
        table.on(Declaration.Peers.class, (step, on) -> cluster.setPeers(step.members()));
        table.on(Declaration.Credential.class, (step, on) -> cluster.setCredential(step.name()));
        table.on(Declaration.Settings.class, (step, on) -> cluster.setSettings(step.lines()));
        table.on(Declaration.ManifestKeys.class, (step, on) -> cluster.setManifestKeys(step.lines()));
        table.on(
                Declaration.Identity.class,
                (step, on) -> cluster.identify(on.get(0), new PlannedCluster.Identity(step.certificates())));
        table.on(Declaration.Service.class, (step, on) -> releases.setService(step.name(), step.user()));
        table.on(Declaration.Manifest.class, (step, on) -> releases.setManifest(step.text()));
    }

    private void addMessages() {
        table.on(Message.Say.class, (step, on) -> terminal.say(step.text()));
        table.on(Message.Print.class, (step, on) -> terminal.print(step.line()));
        table.on(Message.Outcome.class, (step, on) -> terminal.record(step));
        table.on(Message.Fail.class, (step, on) -> {
            throw new CommandFailure(step.code(), step.text());
        });
    }

    private void addQuestions() {
        table.on(
                Question.AskServing.class,
                (step, on) -> context.ask(AnswerTopic.SERVING, on, new HostQuery.ListServing(step.endpoints())));
        table.on(Question.AskOrder.class, (step, on) -> nodes.askOrder(on));
        table.on(Question.AskLost.class, (step, on) -> context.survey(AnswerTopic.LOST, on, List.of()));
        table.on(Question.AskServices.class, (step, on) -> context.survey(AnswerTopic.SERVICES, on, List.of()));
        table.on(Question.AskUnits.class, (step, on) -> context.ask(AnswerTopic.UNITS, on, new HostQuery.CheckUnits()));
        table.on(Question.AskAccess.class, (step, on) -> access.askAfterRestore(on));
        table.on(
                Question.AskReleases.class,
                (step, on) -> releases.survey(AnswerTopic.RELEASES, on, step.release(), step.checksum()));
        table.on(Question.AskResult.class, (step, on) -> releases.survey(AnswerTopic.RESULT, on, "", ""));
        table.on(Question.AskCheck.class, (step, on) -> releases.checkRollback(on, step.release()));
        table.on(Question.AskDeploy.class, (step, on) -> releases.deploy(on.get(0), step.release(), step.former()));
        table.on(Question.AskRollback.class, (step, on) -> releases.rollBack(on.get(0), step.release(), step.former()));
        table.on(Question.AskVerify.class, (step, on) -> releases.verify(on.get(0), step.release()));
        table.on(Question.AskRestart.class, (step, on) -> releases.restart(on.get(0)));
        table.on(Question.AskRemove.class, (step, on) -> releases.remove(on.get(0), step.deletesData()));
        table.on(
                Question.AskDismiss.class, (step, on) -> releases.dismiss(on.get(0), step.endpoints(), step.keepers()));
        table.on(Question.AskReturn.class, (step, on) -> releases.takeBack(on.get(0), step.former()));
    }

    private void addInstallationSteps() {
        table.on(InstallationStep.InstallRelease.class, (step, on) -> installation.install(on, step.needy(), true));
        table.on(InstallationStep.InstallPrograms.class, (step, on) -> installation.install(on, step.needy(), false));
        table.on(InstallationStep.Listen.class, (step, on) -> network.listen(on));
        table.on(InstallationStep.TestClientPorts.class, (step, on) -> network.testClientPorts(on, step.endpoints()));
        table.on(InstallationStep.TestPorts.class, (step, on) -> network.testPorts(on, step.usualPort()));
        table.on(InstallationStep.TestHttpPorts.class, (step, on) -> network.testHttpPorts(on));
        table.on(InstallationStep.Done.class, (step, on) -> terminal.say(step.text()));
        table.on(InstallationStep.ShowVariables.class, (step, on) -> showVariables(on.size(), step.endpoints()));
    }

    private void addCertificateSteps() {
        table.on(
                CertificateStep.CreateAuthority.class,
                (step, on) -> certificates.createAuthority(context.tls(), String.join(",", step.nodes())));
        table.on(
                CertificateStep.ReplaceFolder.class,
                (step, on) -> certificates.replaceDirectory(step.nodes(), step.formerAuthorities()));
        table.on(CertificateStep.DiscardCertificate.class, (step, on) -> certificates.discard(step.owner()));
        table.on(CertificateStep.Issue.class, (step, on) -> certificates.run("add", step.owners()));
        table.on(CertificateStep.Renew.class, (step, on) -> certificates.run("renew", List.of()));
        table.on(CertificateStep.AddAuthority.class, (step, on) -> certificates.run("renew", List.of("--authority")));
        table.on(CertificateStep.DropAuthority.class, (step, on) -> certificates.run("renew", List.of("--drop-old")));
        table.on(
                CertificateStep.ForgetAuthority.class,
                (step, on) -> Files.deleteIfExists(context.tls().formerAuthorities()));
        table.on(
                CertificateStep.InstallCertificates.class,
                (step, on) -> certificates.install(on, cluster::certificatesOf));
        table.on(
                CertificateStep.InstallClientCertificates.class,
                (step, on) -> certificates.install(on, cluster::clientCertificatesOf));
        table.on(
                CertificateStep.InstallAuthorities.class,
                (step, on) -> certificates.install(
                        on, any -> context.tls().select().withAuthorities().read()));
        table.on(CertificateStep.AwaitCertificates.class, (step, on) -> certificates.awaitReload());
    }

    private void addNodeSteps() {
        table.on(NodeStep.Restore.class, (step, on) -> nodes.restore(on, step.mark()));
        table.on(NodeStep.Mark.class, (step, on) -> hosts.everywhere(on, new HostChange.MarkUnfinished(step.mark())));
        table.on(NodeStep.Unmark.class, (step, on) -> hosts.everywhere(on, new HostChange.MarkFinished()));
        table.on(NodeStep.Configure.class, (step, on) -> nodes.configure(on));
        table.on(NodeStep.Start.class, (step, on) -> nodes.start(on));
        table.on(NodeStep.Await.class, (step, on) -> nodes.await(on));
        table.on(NodeStep.Check.class, (step, on) -> nodes.check(on));
        table.on(NodeStep.Stop.class, (step, on) -> nodes.stop(on.get(0)));
        table.on(NodeStep.Guard.class, (step, on) -> hosts.everywhere(on, new HostChange.ForbidBootstrap()));
        table.on(NodeStep.AllowBootstrap.class, (step, on) -> hosts.everywhere(on, new HostChange.AllowBootstrap()));
        table.on(NodeStep.RequireMajority.class, (step, on) -> nodes.requireMajority(on, step.host(), step.node()));
        table.on(NodeStep.Restart.class, (step, on) -> nodes.restart(on));
        table.on(NodeStep.RestartIdle.class, (step, on) -> nodes.restartIdle(on));
        table.on(NodeStep.RestartNode.class, (step, on) -> hosts.everywhere(on, new HostChange.RestartNode()));
    }

    private void addKeeperSteps() {
        table.on(
                KeeperStep.RecordHosts.class,
                (step, on) -> hosts.everywhere(on, new HostChange.WriteInventory(step.inventory())));
        table.on(
                KeeperStep.Separate.class,
                (step, on) -> hosts.report(hosts.everywhere(
                        on, host -> Call.of(new HostChange.Separate(cluster.clientCertificatesOf(host))))));
        table.on(
                KeeperStep.StartKeeper.class,
                (step, on) -> hosts.reportInGroups(on, new HostChange.KeepServices(step.endpoints(), false)));
        table.on(
                KeeperStep.RestartKeeper.class,
                (step, on) -> hosts.reportInGroups(on, new HostChange.KeepServices(step.endpoints(), true)));
        table.on(
                KeeperStep.AwaitKeepers.class,
                (step, on) -> hosts.everywhere(on, new HostQuery.AwaitKeeper(context.timeoutSeconds())));
        table.on(KeeperStep.ShutDown.class, (step, on) -> nodes.shutDown(on.get(0)));
        table.on(
                KeeperStep.ScheduleBackups.class,
                (step, on) -> hosts.everywhere(on, new HostChange.ScheduleBackups(context.timeoutSeconds())));
        table.on(KeeperStep.InstallNotifiers.class, (step, on) -> installNotifiers(on));
        table.on(
                KeeperStep.RestartNotifiers.class,
                (step, on) -> hosts.everywhere(on, new HostChange.RestartNotifier()));
        table.on(
                KeeperStep.RestartBackups.class,
                (step, on) -> hosts.report(hosts.everywhere(on, new HostChange.RestartBackups())));
    }

    /**
     * Installs the notifiers one host at a time, because each sends a test message and the webhook limits the rate of
     * messages.
     */
    private void installNotifiers(List<String> targets) throws IOException {
        URI url = WebhookUrl.read(
                Path.of(context.arguments().find(Arguments.Option.NOTIFY).orElseThrow()));
        targets.forEach(host -> hosts.everywhere(List.of(host), new HostChange.InstallNotifier(url.toString())));
    }

    private void addAccessSteps() {
        table.on(AccessStep.ChangeMembers.class, (step, on) -> access.changeMembers(on.get(0), step.words()));
        table.on(AccessStep.AdmitKeepers.class, (step, on) -> access.admitKeepers(on.get(0)));
        table.on(
                AccessStep.Admit.class,
                (step, on) -> access.change(
                        on.get(0), "admit", step.principals(), "the hosts have no access to the registry yet"));
        table.on(
                AccessStep.Dismiss.class,
                (step, on) -> access.change(
                        on.get(0), "dismiss", step.names(), "the removed host still has access to the registry"));
        table.on(
                AccessStep.ForgetHosts.class,
                (step, on) -> access.change(
                        on.get(0),
                        "forget-hosts",
                        step.hostnames(),
                        "the cluster still reports the removed host as lost"));
        table.on(
                AccessStep.ForgetHostAt.class,
                (step, on) -> access.change(
                        on.get(0),
                        "forget-host-at",
                        step.aliases(),
                        "the cluster still reports the removed host as lost"));
        table.on(
                AccessStep.RetireKeeper.class,
                (step, on) -> access.change(
                        on.get(0), "retire-keeper", List.of(), "the shared certificate of the keepers is not revoked"));
        table.on(AccessStep.RevokeTokens.class, (step, on) -> access.revokeTokens(on, step.nodeHost()));
    }

    private void addReleaseSteps() {
        table.on(ReleaseStep.Lock.class, (step, on) -> releases.lock(on.get(0), step.name()));
        table.on(
                ReleaseStep.AdmitService.class,
                (step, on) -> terminal.refuse(releases.admit(step.admission(), ADMISSION_TIMEOUT).stream()
                        .map(why -> step.admission().service() + " gets no access " + why)
                        .toList()));
        table.on(
                ReleaseStep.ReadmitService.class,
                (step, on) -> releases.admit(step.admission(), READMISSION_TIMEOUT)
                        .ifPresent(why -> terminal.say("warning: the access of "
                                + step.admission().service() + " cannot be verified " + why)));
        table.on(ReleaseStep.CreateNote.class, (step, on) -> releases.note(step.file()));
        table.on(ReleaseStep.DeleteLocalFiles.class, (step, on) -> releases.deleteLocalFiles(step.files()));
        table.on(ReleaseStep.ConfirmDeletion.class, (step, on) -> releases.confirmDeletion(on, step.directory()));
        table.on(ReleaseStep.PrepareService.class, (step, on) -> releases.prepare(on, step.user()));
        table.on(
                ReleaseStep.InstallServiceCertificate.class,
                (step, on) -> releases.installCertificate(on, step.service()));
        table.on(ReleaseStep.NoteServiceHosts.class, (step, on) -> releases.noteHosts(on));
        table.on(ReleaseStep.NoteKeyspaces.class, (step, on) -> releases.noteKeyspaces(on, step.keyspaces()));
        table.on(ReleaseStep.CopyRelease.class, (step, on) -> releases.copy(on, step.release(), step.checksum()));
        table.on(ReleaseStep.CheckManifest.class, (step, on) -> releases.checkManifest(on));
        table.on(
                ReleaseStep.FinishRelease.class,
                (step, on) -> releases.finish(on.get(0), step.surplus(), step.shared()));
    }

    private void showVariables(int nodeCount, String endpoints) {
        TlsDirectory tls = context.tls();
        String files = cluster.credential()
                .map(name -> " MUSTER_CACERT=" + Quoting.word(tls.authorities().toString())
                        + " MUSTER_CERT=" + Quoting.word(tls.certificate(name).toString())
                        + " MUSTER_KEY=" + Quoting.word(tls.key(name).toString()))
                .orElse("");
        terminal.say(nodeCount + " nodes serve. On other machines: export MUSTER_ENDPOINTS=" + endpoints + files);
    }
}
