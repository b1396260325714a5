// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The host on which this program runs, during one request. The objects that its methods return cache nothing: each call
 * reads the current state of the host.
 *
 * @param release the name of the release that the command installs, such as {@code muster-0.8.0}; empty if it installs none
 */
public record LocalHost(HostSystem system, String release, Reply reply) {
    public Installation installation() {
        return new Installation(this);
    }

    public HostSurvey survey() {
        return new HostSurvey(this);
    }

    public HostCertificates certificates() {
        return new HostCertificates(this);
    }

    public NodeFiles nodeFiles() {
        return new NodeFiles(this);
    }

    public NodeControl node() {
        return new NodeControl(this);
    }

    public NodeDataDirectory nodeData() {
        return new NodeDataDirectory(this);
    }

    public KeeperControl keeper() {
        return new KeeperControl(this);
    }

    public NotifierUnit notifier() {
        return new NotifierUnit(this);
    }

    public BackupUnits backups() {
        return new BackupUnits(this);
    }

    public ClusterCommands cluster() {
        return new ClusterCommands(this);
    }

    public UserSeparation separation() {
        return new UserSeparation(this);
    }

    public ExposedTokens exposedTokens() {
        return new ExposedTokens(this);
    }

    public HostStateFiles notes() {
        return new HostStateFiles(this);
    }

    public DeployedService service(String name) {
        return new DeployedService(this, name);
    }

    MusterCommands muster() {
        return new MusterCommands(this);
    }

    NodeProcess nodeProcess() {
        return new NodeProcess(this);
    }

    KeeperFiles keeperFiles() {
        return new KeeperFiles(this);
    }

    KeeperVariables variables() {
        return new KeeperVariables(this);
    }

    Systemd systemd() {
        return new Systemd(this);
    }

    Accounts accounts() {
        return new Accounts(this);
    }

    OwnedFiles files() {
        return new OwnedFiles(this);
    }

    /** Returns the same host, on which operations do not report what they have changed. */
    LocalHost silent() {
        return new LocalHost(system, release, reply.withoutOutput());
    }

    Command command(Object... words) {
        return new Command(system, reply, words);
    }

    Path path(HostFile file) {
        return system.path(file);
    }

    boolean await(long seconds, ConditionPoller.Condition condition) throws IOException {
        return system.waiting().until(Duration.ofSeconds(seconds), condition);
    }

    /** Like {@link #await}, and ends the request if the condition does not come true. */
    void require(long seconds, ConditionPoller.Condition condition, String problem) throws IOException {
        if (!await(seconds, condition)) {
            throw new RequestFailure(problem);
        }
    }
}
