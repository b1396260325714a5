// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeCluster;
import dev.muster.cli.FakeMuster;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeRole;
import dev.muster.client.ServiceInstance;
import dev.muster.client.UnreachablePort;
import dev.muster.reserved.NodeWarnings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusCommandTest {
    private final Shell shell = new Shell();

    @Test
    void healthyClusterIsShownAsATable() {
        threeNodes();
        Run run = shell.run("status");
        assertThat(run.data()).isEqualTo("""
                NODE  ADDRESS         ROLE      TERM  LEADER  READY  REVISION  APPLIED  COMMIT  SNAPSHOT  INSTANCES  LEASES  SESSIONS  HELD  UPTIME  VERSION  LEVEL  SUPPORTS
                a     127.0.0.1:7440  leader       3  a       yes         812     1001    1002       900          5       4         3     0    2h3m  0.8.0        6         6
                b     127.0.0.1:7450  follower     3  a       yes         812     1001    1002       900          5       4         3     0    2h3m  0.8.0        6         6
                c     127.0.0.1:7460  follower     3  a       yes         812     1001    1002       900          5       4         3     0    2h3m  0.8.0        6         6
                """);
        assertThat(run.messages()).isEmpty();
        assertThat(run.exitCode()).isZero();
        assertThat(shell.muster.closed).isTrue();
    }

    @Test
    void simpleHasRawValuesAndAlwaysAllColumns() {
        shell.muster.cluster.status.add(FakeCluster.leader("a", 7440));
        shell.muster.cluster.status.add(FakeCluster.down(7450));
        assertThat(shell.run("status", "-w", "simple").data()).isEqualTo("""
                        a|127.0.0.1:7440|leader|3|a|yes|812|1001|1002|900|5|4|3|0|7384000|0.8.0||6|6
                        |127.0.0.1:7450|unreachable||||||||||||||connection refused||
                        """.replace('|', '\t'));
    }

    @Test
    void jsonIsOneDocumentWithStableNames() {
        shell.muster.cluster.status.add(FakeCluster.leader("a", 7440));
        shell.muster.cluster.status.add(FakeCluster.down(7450));
        Run run = shell.run("status", "-w", "json");
        assertThat(run.data()).isEqualTo("""
                {
                  "healthy": false,
                  "problems": [
                    "127.0.0.1:7450 does not answer: connection refused"
                  ],
                  "nodes": [
                    {
                      "endpoint": "127.0.0.1:7440",
                      "answered": true,
                      "revision": 812,
                      "epochId": "00000000feedbeef",
                      "epochOrdinal": 1,
                      "ageMillis": 12,
                      "clusterId": "c-1",
                      "node": "a",
                      "storageId": "s-a",
                      "role": "leader",
                      "term": 3,
                      "leader": "a",
                      "leaderAddress": "127.0.0.1:7440",
                      "ready": true,
                      "grey": "",
                      "diskMillis": 4,
                      "appliedIndex": 1001,
                      "commitIndex": 1002,
                      "snapshotIndex": 900,
                      "services": 2,
                      "instances": 5,
                      "leases": 4,
                      "sessions": 3,
                      "watches": 1,
                      "heldLeases": 0,
                      "uptimeMillis": 7384000,
                      "version": "0.8.0",
                      "featureLevel": 6,
                      "supportedFeatureLevel": 6,
                      "notReady": "",
                      "unreachablePorts": [],
                      "warnings": []
                    },
                    {
                      "endpoint": "127.0.0.1:7450",
                      "answered": false,
                      "reason": "UNAVAILABLE",
                      "problem": "connection refused"
                    }
                  ],
                  "backups": []
                }
                """);
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void foldersThatFollowAreShownWithTheirLag() {
        threeNodes();
        ServiceInstance folder = ServiceInstance.of(InstanceKey.of("muster", "backup", "vault-1"))
                .endpoint("file", "vault", 1)
                .metadata(Map.of("host", "vault", "folder", "/b", "revision", "810"));
        shell.muster.lookup = new LookupResult(
                FakeCluster.POSITION,
                Duration.ZERO,
                List.of(folder, folder.status(InstanceStatus.DOWN).metadata("revision", "no number")),
                true,
                0,
                0);

        assertThat(shell.run("status").messages()).isEqualTo("""
                backup in vault:/b: revision 810 is durable, 2 behind
                backup in vault:/b: revision 0 is durable, 812 behind, stale
                """);
        assertThat(shell.run("status", "-w", "json").data()).contains("""
                  "backups": [
                    {
                      "host": "vault",
                      "folder": "/b",
                      "revision": 810,
                      "behind": 2,
                      "stale": false
                    },
                """);
        shell.muster.refusal = FakeMuster.refused(MusterException.Reason.UNAVAILABLE, "gone");
        assertThat(shell.run("status").messages())
                .isEqualTo("the state of the backups is unknown: gone\nthe state of other sites is unknown: gone\n");
        assertThat(shell.run("status", "-w", "json").data()).contains("\"backupsUnknown\": \"gone\"");
    }

    @Test
    void regularBackupsAreShownWithTheirAgeOrProblem() {
        threeNodes();
        ServiceInstance folder = ServiceInstance.of(InstanceKey.of("muster", "backup", "vault-1"))
                .endpoint("file", "vault", 1)
                .metadata(Map.of("host", "vault", "folder", "/b", "revision", "810", "interval", "PT24H"))
                .metadata("access", "0");
        String lastGood = Instant.now().minus(Duration.ofMinutes(200)).toString();
        ServiceInstance good = folder.metadata("last-good", lastGood);
        shell.muster.lookup = new LookupResult(
                FakeCluster.POSITION,
                Duration.ZERO,
                List.of(
                        good,
                        good.status(InstanceStatus.DOWN).metadata("problem", "the disk\u001b[1m is full"),
                        folder.metadata("last-good", "yesterday"),
                        folder.metadata("interval", "PT2000000000000H")),
                true,
                0,
                0);

        Run run = shell.run("status");

        assertThat(run.exitCode()).isZero();
        assertThat(run.messages()).isEqualTo("""
                backup in vault:/b: last good one 3 h ago
                warning: backup in vault:/b: the disk\\u001b[1m is full; last good one 3 h ago
                backup in vault:/b: no good one yet
                backup in vault:/b: revision 810 is durable, 2 behind
                """);
        assertThat(shell.run("status", "-w", "json").data()).contains("""
                      "behind": 2,
                      "stale": true,
                      "intervalMillis": 86400000,
                      "problem": "the disk\\u001b[1m is full",
                      "lastGood": "%s"
                """.formatted(lastGood));
    }

    /** A restored cluster has the instances of the former one, and a running process registers its last report again. */
    @Test
    void backupsOfAnotherEpochAreNotTheGoodOnes() {
        threeNodes();
        ServiceInstance folder = ServiceInstance.of(InstanceKey.of("muster", "backup", "b"))
                .metadata(Map.of("host", "vault", "folder", "/b", "interval", "PT24H"))
                .metadata(
                        "last-good",
                        Instant.now().minus(Duration.ofMinutes(200)).toString());
        shell.muster.lookup = new LookupResult(
                FakeCluster.POSITION,
                Duration.ZERO,
                List.of(
                        folder.metadata("epoch", "8"),
                        folder.metadata("epoch", "feedbeef").metadata("foreign", "2")),
                true,
                0,
                0);

        assertThat(shell.run("status").messages()).isEqualTo("""
                backup in vault:/b: no good one yet
                warning: backup in vault:/b: 2 backups of another cluster or epoch are there, too; last good one 3 h ago
                """);
    }

    @Test
    void regularBackupIsTooOldSoonAfterItsInterval() {
        threeNodes();
        listBackups(
                regularBackup("daily", "PT24H", Duration.ofHours(25)),
                regularBackup("late", "PT24H", Duration.ofHours(27)),
                regularBackup("weekly", "PT168H", Duration.ofDays(6)),
                regularBackup("often", "PT10M", Duration.ofMinutes(21)));

        Run run = shell.run("status");

        assertThat(run.exitCode()).isZero();
        assertThat(run.messages()).isEqualTo("""
                backup in vault:/daily: last good one 1 d ago
                warning: backup in vault:/late: too old (expected: one every 1 d); last good one 1 d ago
                backup in vault:/weekly: last good one 6 d ago
                warning: backup in vault:/often: too old (expected: one every 10 min); last good one 21 min ago
                """);
    }

    @Test
    void lastGoodBackupIsShownAfterItsProcessHasEnded() {
        threeNodes();
        ServiceInstance process = regularBackup("b", "PT24H", Duration.ofMinutes(70));
        ServiceInstance last =
                ServiceInstance.of(InstanceKey.of("muster", "backup", "b-last")).metadata(process.metadata());

        listBackups(process, last);
        assertThat(shell.run("status").messages()).isEqualTo("backup in vault:/b: last good one 1 h ago\n");

        listBackups(process.metadata(Map.of("host", "vault", "folder", "/b", "interval", "PT24H")), last);
        assertThat(shell.run("status").messages()).isEqualTo("backup in vault:/b: last good one 1 h ago\n");

        listBackups(last);
        assertThat(shell.run("status").messages())
                .isEqualTo(
                        "warning: backup in vault:/b: 'muster backup run' has ended (start it, or forget the folder"
                                + " with 'muster services deregister --namespace muster backup/b-last'); last good one 1 h ago\n");
        assertThat(shell.run("status", "-w", "json").data()).contains("\"stale\": true");
    }

    @Test
    void followerThatHasEndedIsAWarning() {
        threeNodes();
        Map<String, String> folder = Map.of("host", "vault", "folder", "/b", "revision", "812");
        ServiceInstance last = ServiceInstance.of(InstanceKey.of("muster", "backup", "b-last"))
                .metadata(folder)
                .status(InstanceStatus.DOWN);

        listBackups(ServiceInstance.of(InstanceKey.of("muster", "backup", "b")).metadata(folder), last);
        assertThat(shell.run("status").messages()).isEqualTo("backup in vault:/b: revision 812 is durable, 0 behind\n");

        listBackups(last);
        assertThat(shell.run("status").messages())
                .startsWith("warning: backup in vault:/b: 'muster backup follow' has ended");
    }

    @Test
    void onlyDevelopmentModeHidesTheDefaultEndpointsThatHaveNoNode() {
        shell.muster.cluster.status.addAll(
                List.of(FakeCluster.alone(7440), FakeCluster.down(7450), FakeCluster.down(7460)));
        assertThat(shell.run("status").data()).contains("7440", "7450", "7460");

        shell.muster.cluster.isTemporary = true;
        Run run = shell.run("status");

        assertThat(run.data() + run.messages()).contains("7440").doesNotContain("7450", "7460");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void silentEndpointThatIsNoMemberIsNoProblem() {
        shell.muster.cluster.status.add(FakeCluster.telling("a", 7440, "", List.of(), List.of()));
        shell.muster.cluster.status.add(FakeCluster.telling("b", 7450, "", List.of(), List.of()));
        shell.muster.cluster.status.add(FakeCluster.telling("c", 7460, "", List.of(), List.of()));
        shell.muster.cluster.status.add(FakeCluster.down(7470));

        Run run = shell.run("status");
        assertThat(run.messages()).contains("are no members of the cluster: 127.0.0.1:7470");
        assertThat(run.exitCode()).isZero();
        assertThat(shell.run("upgrade", "plan").exitCode()).isZero();

        shell.muster.cluster.status.set(2, FakeCluster.down(7460));
        assertThat(shell.run("status").exitCode()).isEqualTo(5);
    }

    private static ServiceInstance regularBackup(String id, String interval, Duration age) {
        return ServiceInstance.of(InstanceKey.of("muster", "backup", id))
                .metadata(Map.of("host", "vault", "folder", "/" + id, "interval", interval))
                .metadata("last-good", Instant.now().minus(age).toString());
    }

    private void listBackups(ServiceInstance... instances) {
        shell.muster.lookup = new LookupResult(FakeCluster.POSITION, Duration.ZERO, List.of(instances), true, 0, 0);
    }

    @Test
    void upgradeThatCanBeFinishedIsMentioned() {
        shell.muster.cluster.status.add(FakeCluster.supporting("a", 7440, 1, 2));
        shell.muster.cluster.status.add(FakeCluster.supporting("b", 7450, 1, 2));
        Run run = shell.run("status");
        assertThat(run.messages())
                .isEqualTo("all nodes support feature level 2, level 1 is active: complete the upgrade with"
                        + " 'muster upgrade finish' when no node has to return to the old release\n");
        assertThat(run.exitCode()).isZero();

        shell.muster.cluster.status.add(FakeCluster.supporting("c", 7460, 1, 1));
        assertThat(shell.run("status").messages()).isEmpty();
    }

    @Test
    void deadNodeIsARowAndTheClusterIsNotHealthy() {
        threeNodes();
        shell.muster.cluster.status.set(2, FakeCluster.down(7460));
        Run run = shell.run("status");
        assertThat(run.data().lines()).hasSize(4);
        assertThat(run.data()).contains("SUPPORTS  PROBLEM\n").endsWith("-  connection refused\n");
        assertThat(run.data()).contains("-     127.0.0.1:7460  unreachable     -  -       -             -");
        assertThat(run.messages()).isEqualTo("not healthy: 127.0.0.1:7460 does not answer: connection refused\n");
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void membersThatWereNotNamedAreShownAndCount() {
        shell.muster.cluster.status.add(FakeCluster.telling("a", 7440, "", List.of(), List.of()));
        shell.muster.cluster.elsewhere.add(FakeCluster.telling("b", 7450, "", List.of(), List.of()));
        shell.muster.cluster.elsewhere.add(FakeCluster.telling("c", 7460, "", List.of(), List.of()));
        Run well = shell.run("status");
        assertThat(well.data().lines()).hasSize(4);
        assertThat(well.messages()).isEqualTo("3 of 3 members serve: the cluster tolerates the failure of 1 more\n");
        assertThat(well.exitCode()).isZero();

        shell.muster.cluster.elsewhere.set(1, FakeCluster.down(7460));
        Run run = shell.run("status");
        assertThat(run.data()).contains("c     127.0.0.1:7460  unreachable");
        assertThat(run.messages()).isEqualTo("""
                2 of 3 members serve: the cluster tolerates no further failure
                not healthy: c at 127.0.0.1:7460 does not answer: connection refused
                """);
        assertThat(run.exitCode()).isEqualTo(5);
        assertThat(shell.run("status", "-w", "json").data()).contains("""
                      "problem": "connection refused",
                      "node": "c"
                """).contains("\"failuresTolerated\": 0");
    }

    @Test
    void endpointOfAMemberIsTheSameHoweverItIsWritten() {
        shell.muster.cluster.status.add(FakeCluster.telling("a", 7440, "", List.of(), List.of()));
        shell.muster.cluster.status.add(FakeCluster.telling("b", 7450, "", List.of(), List.of()));
        shell.muster.cluster.status.add(NodeAnswer.failed("localhost:7460", FakeCluster.unavailable("gone")));
        Run run = shell.run("status");
        assertThat(run.data().lines()).hasSize(4);
        assertThat(run.messages()).contains("c at localhost:7460 does not answer");
    }

    @Test
    void portThatAnotherMemberCannotReachIsNamedUnlessTheWholeNodeIsDown() {
        List<UnreachablePort> ports = List.of(
                new UnreachablePort("b", "127.0.0.1:7451", true), new UnreachablePort("c", "127.0.0.1:7460", false));
        shell.muster.cluster.status.add(FakeCluster.telling("a", 7440, "", ports, List.of("look at this")));
        shell.muster.cluster.status.add(
                FakeCluster.telling("b", 7450, "it has not heard the leader for 12 s", List.of(), List.of()));
        shell.muster.cluster.status.add(FakeCluster.down(7460));
        Run run = shell.run("status");
        assertThat(run.messages()).isEqualTo("""
                warning: a: look at this
                1 of 3 members serve, which is not a majority
                not healthy: c at 127.0.0.1:7460 does not answer: connection refused
                not healthy: b does not serve: it has not heard the leader for 12 s
                not healthy: a cannot reach b at 127.0.0.1:7451 (Raft)
                """);
        assertThat(run.exitCode()).isEqualTo(5);
        assertThat(shell.run("status", "-w", "json").data()).contains("""
                        {
                          "node": "b",
                          "address": "127.0.0.1:7451",
                          "raft": true
                        },
                """);
    }

    @Test
    void clusterWithoutLeaderIsShownAndNotHealthy() {
        shell.muster.cluster.status.add(
                NodeAnswer.of("127.0.0.1:7440", FakeCluster.status("a", NodeRole.CANDIDATE, "", false)));
        Run run = shell.run("status");
        assertThat(run.data()).contains("candidate");
        assertThat(run.messages()).isEqualTo("""
                not healthy: a does not serve (it is candidate and knows no leader)
                not healthy: no leader is known: writes wait until a majority of the nodes is running and connected
                """);
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void greyNodeServesAndIsNotHealthy() {
        threeNodes();
        String why = "the disk of data has taken no write for 5 s";
        shell.muster.cluster.status.set(
                2, NodeAnswer.of("127.0.0.1:7460", FakeCluster.status("c-1", "c", NodeRole.FOLLOWER, "a", true, why)));
        Run run = shell.run("status");
        assertThat(run.data()).contains("grey");
        assertThat(run.messages()).isEqualTo("not healthy: c is grey: " + why + "\n");
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void leaderThatRefusesWritesIsAProblemAndAnUnfitFollowerAWarning() {
        threeNodes();
        shell.muster.cluster.status.set(
                1, FakeCluster.telling("b", 7450, "", List.of(), List.of(NodeWarnings.UNFIT + "full")));
        assertThat(shell.run("status").exitCode()).isZero();

        shell.muster.cluster.status.set(
                0, FakeCluster.telling("a", 7440, "", List.of(), List.of(NodeWarnings.REFUSES_WRITES + "full")));
        Run run = shell.run("status");

        assertThat(run.messages())
                .contains(
                        "not healthy: a: it leads, and refuses all writes: full",
                        "warning: b: it is not fit to lead: full");
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void endpointsOfTwoClustersAreNotHealthy() {
        threeNodes();
        shell.muster.cluster.status.set(
                0, NodeAnswer.of("127.0.0.1:7440", FakeCluster.status("other", "a", NodeRole.LEADER, "a", true)));
        Run run = shell.run("status");
        assertThat(run.messages())
                .isEqualTo("not healthy: the endpoints belong to different clusters: name the nodes of one\n");
        assertThat(run.exitCode()).isEqualTo(5);
    }

    @Test
    void nodeThatAnswersWithAFailureIsNotCalledUnreachable() {
        shell.muster.cluster.status.add(FakeCluster.leader("a", 7440));
        shell.muster.cluster.status.add(NodeAnswer.failed(
                "127.0.0.1:7450", FakeMuster.refused(MusterException.Reason.UNSUPPORTED, "no such call")));
        assertThat(shell.run("status").data()).contains("failed").contains("no such call");
    }

    @Test
    void nobodyThereSaysWhatToDo() {
        shell.muster.cluster.status.add(FakeCluster.down(7440));
        shell.muster.cluster.status.add(FakeCluster.down(7450));
        Run run = shell.run("status", "--endpoints", "127.0.0.1:7440,127.0.0.1:7450");
        assertThat(run.data()).contains("unreachable");
        assertThat(run.messages())
                .isEqualTo(
                        "cannot reach any of 127.0.0.1:7440,127.0.0.1:7450 (--endpoints): connection refused; check that a node runs"
                                + " there, or name other endpoints with --endpoints HOST:PORT,...\n");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    private void threeNodes() {
        shell.muster.cluster.status.add(FakeCluster.leader("a", 7440));
        shell.muster.cluster.status.add(FakeCluster.follower("b", 7450));
        shell.muster.cluster.status.add(FakeCluster.follower("c", 7460));
    }
}
