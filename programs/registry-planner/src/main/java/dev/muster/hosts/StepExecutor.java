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
    }

    /**
     * Executes a step.
     *
     * @throws CommandFailure if the command cannot continue
     */
    void execute(HostStep step) throws IOException, InterruptedException {
        List<String> on = step.hosts();
        switch (step.action()) {
            case Declaration action -> declare(action, on);
            case Message action -> tell(action);
            case Question action -> ask(action, on);
            case InstallationStep action -> changeInstallation(action, on);
            case CertificateStep action -> changeCertificates(action, on);
            case NodeStep action -> changeNodes(action, on);
            case KeeperStep action -> changeKeepers(action, on);
            case AccessStep action -> changeAccess(action, on);
            case ReleaseStep action -> changeReleases(action, on);
        }
    }

    private void declare(Declaration action, List<String> on) {
        switch (action) {
            case Declaration.Seat step ->
                cluster.seat(on.getFirst(), new PlannedCluster.Seat(step.node(), step.endpoint()));
            case Declaration.Peers step -> cluster.setPeers(step.members());
            case Declaration.Credential step -> cluster.setCredential(step.name());
            case Declaration.Settings step -> cluster.setSettings(step.lines());
            case Declaration.ManifestKeys step -> cluster.setManifestKeys(step.lines());
            case Declaration.Identity step ->
                cluster.identify(on.getFirst(), new PlannedCluster.Identity(step.certificates()));
            case Declaration.Service step -> releases.setService(step.name(), step.user());
            case Declaration.Manifest step -> releases.setManifest(step.text());
        }
    }

    private void tell(Message action) {
        switch (action) {
            case Message.Say step -> terminal.say(step.text());
            case Message.Print step -> terminal.print(step.line());
            case Message.Outcome step -> terminal.record(step);
            case Message.Fail step -> throw new CommandFailure(step.code(), step.text());
        }
    }

    private void ask(Question action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case Question.AskServing step ->
                context.ask(AnswerTopic.SERVING, on, new HostQuery.ListServing(step.endpoints()));
            case Question.AskVersions step ->
                context.ask(AnswerTopic.VERSIONS, on, new HostQuery.ListVersions(step.endpoints()));
            case Question.AskOrder _ -> nodes.askOrder(on);
            case Question.AskLost _ -> context.survey(AnswerTopic.LOST, on, List.of());
            case Question.AskServices _ -> context.survey(AnswerTopic.SERVICES, on, List.of());
            case Question.AskUnits _ -> context.ask(AnswerTopic.UNITS, on, new HostQuery.CheckUnits());
            case Question.AskAccess _ -> access.askAfterRestore(on);
            case Question.AskReleases step ->
                releases.survey(AnswerTopic.RELEASES, on, step.release(), step.checksum());
            case Question.AskResult _ -> releases.survey(AnswerTopic.RESULT, on, "", "");
            case Question.AskCheck step -> releases.checkRollback(on, step.release());
            case Question.AskDeploy step -> releases.deploy(on.getFirst(), step.release(), step.former());
            case Question.AskRollback step -> releases.rollBack(on.getFirst(), step.release(), step.former());
            case Question.AskVerify step -> releases.verify(on.getFirst(), step.release());
            case Question.AskRestart _ -> releases.restart(on.getFirst());
            case Question.AskRemove step -> releases.remove(on.getFirst(), step.deletesHome(), step.hasConsent());
            case Question.AskDismiss step -> releases.dismiss(on.getFirst(), step.endpoints(), step.keepers());
            case Question.AskReturn step -> releases.takeBack(on.getFirst(), step.former());
        }
    }

    private void changeInstallation(InstallationStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case InstallationStep.InstallRelease step -> installation.install(on, step.needy(), true);
            case InstallationStep.InstallPrograms step -> installation.install(on, step.needy(), false);
            case InstallationStep.Listen _ -> network.listen(on);
            case InstallationStep.TestClientPorts step -> network.testClientPorts(on, step.endpoints());
            case InstallationStep.TestPorts step -> network.testPorts(on, step.usualPort());
            case InstallationStep.TestHttpPorts _ -> network.testHttpPorts(on);
            case InstallationStep.Done step -> terminal.say(step.text());
            case InstallationStep.ShowVariables step -> showVariables(on.size(), step.endpoints());
        }
    }

    private void changeCertificates(CertificateStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case CertificateStep.CreateAuthority step ->
                certificates.createAuthority(context.tls(), String.join(",", step.nodes()));
            case CertificateStep.ReplaceFolder step ->
                certificates.replaceDirectory(step.nodes(), step.formerAuthorities());
            case CertificateStep.DiscardCertificate step -> certificates.discard(step.owner());
            case CertificateStep.Issue step -> certificates.run("add", step.owners());
            case CertificateStep.Renew _ -> certificates.run("renew", List.of());
            case CertificateStep.AddAuthority _ -> certificates.run("renew", List.of("--authority"));
            case CertificateStep.DropAuthority _ -> certificates.run("renew", List.of("--drop-old"));
            case CertificateStep.ForgetAuthority _ ->
                Files.deleteIfExists(context.tls().formerAuthorities());
            case CertificateStep.InstallCertificates _ -> certificates.install(on, cluster::certificatesOf);
            case CertificateStep.InstallClientCertificates _ -> certificates.install(on, cluster::clientCertificatesOf);
            case CertificateStep.InstallAuthorities _ ->
                certificates.install(
                        on, any -> context.tls().select().withAuthorities().read());
            case CertificateStep.AwaitCertificates _ -> certificates.awaitReload();
        }
    }

    private void changeNodes(NodeStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case NodeStep.Restore step -> nodes.restore(on, step.mark());
            case NodeStep.Mark step -> hosts.everywhere(on, new HostChange.MarkUnfinished(step.mark()));
            case NodeStep.Unmark _ -> hosts.everywhere(on, new HostChange.MarkFinished());
            case NodeStep.Configure _ -> nodes.configure(on);
            case NodeStep.Start _ -> nodes.start(on);
            case NodeStep.Await _ -> nodes.await(on);
            case NodeStep.Check _ -> nodes.check(on);
            case NodeStep.Stop _ -> nodes.stop(on.getFirst());
            case NodeStep.Guard _ -> hosts.everywhere(on, new HostChange.ForbidBootstrap());
            case NodeStep.AllowBootstrap _ -> hosts.everywhere(on, new HostChange.AllowBootstrap());
            case NodeStep.RequireMajority step -> nodes.requireMajority(on, step.host(), step.node());
            case NodeStep.Restart _ -> nodes.restart(on);
            case NodeStep.RestartIdle _ -> nodes.restartIdle(on);
            case NodeStep.RestartNode _ -> hosts.everywhere(on, new HostChange.RestartNode());
        }
    }

    private void changeKeepers(KeeperStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case KeeperStep.RecordHosts step -> hosts.everywhere(on, new HostChange.WriteInventory(step.inventory()));
            case KeeperStep.Separate _ ->
                hosts.report(hosts.everywhere(
                        on, host -> Call.of(new HostChange.Separate(cluster.clientCertificatesOf(host)))));
            case KeeperStep.StartKeeper step ->
                hosts.reportInGroups(on, new HostChange.KeepServices(step.endpoints(), false));
            case KeeperStep.RestartKeeper step ->
                hosts.reportInGroups(on, new HostChange.KeepServices(step.endpoints(), true));
            case KeeperStep.AwaitKeepers _ -> hosts.everywhere(on, new HostQuery.AwaitKeeper(context.timeoutSeconds()));
            case KeeperStep.ShutDown _ -> nodes.shutDown(on.getFirst());
            case KeeperStep.ScheduleBackups _ ->
                hosts.everywhere(on, new HostChange.ScheduleBackups(context.timeoutSeconds()));
            case KeeperStep.InstallNotifiers _ -> installNotifiers(on);
            case KeeperStep.RestartNotifiers _ -> hosts.everywhere(on, new HostChange.RestartNotifier());
            case KeeperStep.RestartBackups _ -> hosts.report(hosts.everywhere(on, new HostChange.RestartBackups()));
        }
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

    private void changeAccess(AccessStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case AccessStep.ChangeMembers step -> access.changeMembers(on.getFirst(), step.words());
            case AccessStep.AdmitKeepers _ -> access.admitKeepers(on.getFirst());
            case AccessStep.Admit step ->
                access.change(
                        on.getFirst(), "admit", step.principals(), "the hosts have no access to the registry yet");
            case AccessStep.Dismiss step ->
                access.change(
                        on.getFirst(), "dismiss", step.names(), "the removed host still has access to the registry");
            case AccessStep.ForgetHosts step ->
                access.change(
                        on.getFirst(),
                        "forget-hosts",
                        step.hostnames(),
                        "the cluster still reports the removed host as lost");
            case AccessStep.ForgetHostAt step ->
                access.change(
                        on.getFirst(),
                        "forget-host-at",
                        step.aliases(),
                        "the cluster still reports the removed host as lost");
            case AccessStep.RetireKeeper _ ->
                access.change(
                        on.getFirst(),
                        "retire-keeper",
                        List.of(),
                        "the shared certificate of the keepers is not revoked");
            case AccessStep.RevokeTokens step -> access.revokeTokens(on, step.nodeHost());
        }
    }

    private void changeReleases(ReleaseStep action, List<String> on) throws IOException, InterruptedException {
        switch (action) {
            case ReleaseStep.Lock step -> releases.lock(on.getFirst(), step.name());
            case ReleaseStep.AdmitService step ->
                terminal.refuse(releases.admit(step.admission(), ADMISSION_TIMEOUT).stream()
                        .map(why -> step.admission().service() + " gets no access " + why)
                        .toList());
            case ReleaseStep.ReadmitService step ->
                releases.admit(step.admission(), READMISSION_TIMEOUT)
                        .ifPresent(why -> terminal.say(
                                "warning: the access of " + step.admission().service() + " cannot be verified " + why));
            case ReleaseStep.CreateNote step -> releases.note(step.file());
            case ReleaseStep.DeleteLocalFiles step -> releases.deleteLocalFiles(step.files());
            case ReleaseStep.ConfirmDeletion step -> releases.confirmDeletion(on, step.directory());
            case ReleaseStep.PrepareService step -> releases.prepare(on, step.user());
            case ReleaseStep.InstallServiceCertificate step -> releases.installCertificate(on, step.service());
            case ReleaseStep.NoteServiceHosts _ -> releases.noteHosts(on);
            case ReleaseStep.NoteKeyspaces step -> releases.noteKeyspaces(on, step.keyspaces());
            case ReleaseStep.CopyRelease step -> releases.copy(on, step.release(), step.checksum());
            case ReleaseStep.CheckManifest _ -> releases.checkManifest(on);
            case ReleaseStep.FinishRelease step -> releases.finish(on.getFirst(), step.surplus(), step.shared());
        }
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
