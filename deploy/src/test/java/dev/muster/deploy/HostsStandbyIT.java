// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.deploy.SiteClients.Line;
import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Two sites of three hosts with TLS go through the section "Standby site" of the manual, while clients keep running. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Tag("timed")
@Timeout(1_800)
final class HostsStandbyIT {
    private static final Map<String, String> FIRST =
            Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3");
    private static final Map<String, String> STANDBY =
            Map.of("delta", "10.77.0.4", "epsilon", "10.77.0.5", "zeta", "10.77.0.6");
    private static final String FIRST_NODES = "alpha:7440,beta:7440,gamma:7440";
    private static final String STANDBY_NODES = "delta:7440,epsilon:7440,zeta:7440";
    private static final String BOTH_SITES = FIRST_NODES + "," + STANDBY_NODES;

    private static final String MUSTER = "/opt/muster/bin/muster ";
    private static final String NODE_LOG = "/var/lib/muster-keeper/logs/registry-node.log";
    private static final Duration LISTED_AGAIN = Duration.ofSeconds(30);

    /** The daily backups of {@code hosts.sh setup} from before a takeover are never deleted. */
    private static final String OLD_DAILY_BACKUPS =
            "warning: backup in \\w+:/var/backups/muster: \\d+ backups? of another cluster or epoch .*";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** For claims on which the later steps do not depend. */
    private final SoftAssertions claims = new SoftAssertions();

    private Rack rack;
    private RackCluster first;
    private SiteClients clients;

    private void startFirstSiteAndClients(String command) throws Exception {
        claims.setAfterAssertionErrorCollected(failure -> System.out.println("failed: " + failure.getMessage()));
        rack = Rack.start(folder);
        rack.useArchives();
        first = new RackCluster(rack, FIRST);
        for (RackCluster site : List.of(first, new RackCluster(rack, STANDBY))) {
            site.powerOn();
            site.plugIn();
        }
        rack.publishNames();
        for (String host : hosts()) {
            on(host, "printf '%s\\n' '127.0.0.1 localhost'" + names(FIRST) + names(STANDBY) + " >/etc/hosts");
        }
        shell("""
                hosts.sh %s alpha beta gamma
                export MUSTER_CACERT=tls/ca.pem MUSTER_CERT=tls/operator.pem MUSTER_KEY=tls/operator-key.pem
                muster tls add clients
                muster access grant clients keeper --timeout 30s
                muster access certificate clients clients --timeout 30s
                muster keys create narrow --width 63 --timeout 30s
                muster keys create wide --width 96 --timeout 30s
                """.formatted(command));
        clients = new SiteClients(rack, folder.resolve("clients"), folder.resolve("tls"), BOTH_SITES);
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            for (String host : hosts()) {
                Files.writeString(folder.resolve(host + ".log"), rack.read(host, NODE_LOG));
            }
            rack.switchOff();
        }
    }

    @Test
    void siteWithSeparateUsersIsLostGetsItsClusterBackAndIsLostAgain() throws Exception {
        startFirstSiteAndClients("setup");
        shell(manual("Prepare", 0));
        on("delta", "cat >/etc/muster/keeper/orders-1.yaml <<'END'\n" + SiteClients.manifest("local") + "\nEND\n");
        on("delta", manual("Prepare", 1));
        setStandby();
        clients.awaitListed(FIRST_NODES, Instant.EPOCH);

        loseFirstSiteAndTakeOver();
        first.powerOn();
        first.plugIn();
        awaitFirstSiteGivenUp();
        moveBack();
        shell(manual("Prepare again", 0) + manual("Prepare", 0) + manual("Prepare again", 1));
        setStandby(OLD_DAILY_BACKUPS);
        loseFirstSiteAndTakeOver();

        claims.assertThat(on("zeta", "cat /etc/muster/layout")).contains("separate");
        claims.assertThat(values("narrow")).doesNotHaveDuplicates();
        claims.assertAll();
    }

    @Test
    void siteIsLostReturnsGetsItsClusterBackAndIsLostAgain() throws Exception {
        startFirstSiteAndClients("up");
        prepare();
        clients.awaitListed(FIRST_NODES, Instant.EPOCH);

        loseFirstSiteAndTakeOver();
        returnWhileTheStandbySiteIsSilent();
        learnOfTheSuccessorThroughOneNode();
        rebootWhileTheStandbySiteIsSilent();
        String recovered = on("alpha", manual("The first site returns", 0));
        claims.assertThat(recovered).contains("REVISION");

        moveBack();
        shell(manual("Prepare again", 0) + manual("Prepare again", 1));
        setStandby();

        loseFirstSiteAndTakeOver();
        first.powerOn();
        first.plugIn();
        awaitFirstSiteGivenUp();

        clients.awaitWork();
        claims.assertThat(clients.allRun()).as("all clients still run").isTrue();
        for (String keyspace : List.of("narrow", "wide")) {
            claims.assertThat(values(keyspace)).as(keyspace).doesNotHaveDuplicates();
        }
        for (String tokens : List.of("token", "elected")) {
            claims.assertThat(numbers(tokens)).as(tokens).isSorted().doesNotHaveDuplicates();
        }
        claims.assertAll();
    }

    private void prepare() throws Exception {
        String archive = Rack.DISTRIBUTION.getFileName() + ".tar.gz";
        Files.copy(Rack.DISTRIBUTION.resolveSibling(archive), folder.resolve(archive));
        Files.writeString(folder.resolve("orders-1.yaml"), SiteClients.manifest("local"));
        shell(Manual.commands("by-hand.md", "A host that runs only services").get(0));
        on(
                "delta",
                Manual.commands("by-hand.md", "A host that runs only services")
                        .get(1)
                        .replace(FIRST_NODES, BOTH_SITES));
        shell(manual("A cluster with one user", 0));
        on("delta", manual("A cluster with one user", 1));
        setStandby();
    }

    private void setStandby(String... expectedWarnings) throws Exception {
        String printed = shell(manual("Prepare", 2));
        claims.assertThat(printed).contains("backup in delta:/backups/muster: revision");
        List<String> warnings = printed.lines()
                .filter(line -> line.contains("warning"))
                .filter(line -> Stream.of(expectedWarnings).noneMatch(line::matches))
                .toList();
        claims.assertThat(warnings).as("unexpected warnings").isEmpty();
        for (String host : List.of("alpha", "delta")) {
            Result doctor = rack.on(host, MUSTER + "doctor");
            claims.assertThat(doctor.code())
                    .as("doctor on %s: %s", host, doctor.text())
                    .isZero();
        }
    }

    private void loseFirstSiteAndTakeOver() throws Exception {
        clients.awaitWork();
        cutPowerOfFirstSite();
        on("delta", manual("Take over", 0));
        shell(manual("Take over", 1));

        Instant restored = clients.restored(STANDBY_NODES);
        Map<String, Instant> returned = new TreeMap<>(clients.awaitListed(STANDBY_NODES, restored));
        returned.put("election", clients.awaitElected(restored));
        returned.forEach((client, time) -> {
            Duration delay = Duration.between(restored, time);
            System.out.println(client + " is back " + delay.toMillis() + " ms after the takeover");
            claims.assertThat(delay).as(client).isLessThan(LISTED_AGAIN);
        });
        long used = numbers("narrow").stream().max(Long::compare).orElseThrow();
        shell("muster keys resume narrow --from " + (used + 1_000) + " --yes --timeout 30s");
        shell("muster keys allow-new --yes --timeout 30s");
        clients.awaitWork();
    }

    /** The timeout of a shell is meant for one command of hosts.sh, and this block has four. */
    private void moveBack() throws Exception {
        for (String commands : manual("Move back", 0).split("(?m)(?=^hosts\\.sh )", -1)) {
            shell(commands);
        }
    }

    /** The window: neither the first site nor the clients reach the successor. */
    private void returnWhileTheStandbySiteIsSilent() throws Exception {
        routeAtStandbySite("add", List.copyOf(FIRST.values()));
        routeOfClients("add");
        Instant cut = Instant.now();
        first.powerOn();
        first.plugIn();

        await("the first site warns")
                .atMost(RackCluster.SOON)
                .untilAsserted(() -> assertThat(rack.muster("status", "--endpoints", FIRST_NODES)
                                .text())
                        .contains("3 of 3 members serve", "no backup follows this cluster"));
        long warnings = 0;
        for (String host : first.hosts()) {
            warnings += count(host, "cannot know whether it was replaced");
        }
        claims.assertThat(warnings).as("warnings in the logs").isPositive();
        shell("muster keys next wide --timeout 30s --endpoints " + FIRST_NODES);
        await("the old leases of the clients end at the first site")
                .atMost(RackCluster.SOON)
                .untilAsserted(() -> assertThat(clients.listedAt(FIRST_NODES)).isEmpty());
        for (String kind : List.of("narrow", "wide", "token", "elected")) {
            claims.assertThat(clients.lines(kind))
                    .as("%s from the first site", kind)
                    .noneMatch(line -> line.time().isAfter(cut.plusSeconds(2)));
        }
        routeOfClients("del");
    }

    private void learnOfTheSuccessorThroughOneNode() throws Exception {
        routeAtStandbySite("del", List.of("10.77.0.1"));
        awaitFirstSiteGivenUp();
        routeAtStandbySite("add", List.of("10.77.0.1"));
        clients.awaitWork();
    }

    private void rebootWhileTheStandbySiteIsSilent() throws Exception {
        Map<String, Long> served = new TreeMap<>();
        for (String host : first.hosts()) {
            served.put(host, count(host, "serves clients"));
        }
        cutPowerOfFirstSite();
        first.powerOn();
        first.plugIn();
        awaitFirstSiteGivenUp();

        claims.assertThat(rack.on("beta", MUSTER + "doctor --timeout 1s").text())
                .contains("never serves again");
        for (String host : first.hosts()) {
            claims.assertThat(count(host, "serves clients"))
                    .as("starts of %s that served", host)
                    .isEqualTo(served.get(host));
            claims.assertThat(count(host, "has taken over cluster"))
                    .as("ends of %s, one for each boot", host)
                    .isEqualTo(2);
        }
        routeAtStandbySite("del", List.copyOf(FIRST.values()));
    }

    private void awaitFirstSiteGivenUp() {
        Instant from = Instant.now();
        for (String host : first.hosts()) {
            await("the keeper of " + host + " gives its node up")
                    .atMost(RackCluster.SOON)
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(
                            () -> assertThat(rack.on(host, MUSTER + "keeper ps").text())
                                    .contains("gave-up", "exit 77"));
        }
        System.out.println("the first site has ended within "
                + Duration.between(from, Instant.now()).toMillis() + " ms");
    }

    private void cutPowerOfFirstSite() throws Exception {
        for (String host : first.hosts()) {
            rack.cutPower(host);
        }
    }

    /** Adds or deletes routes that drop the answers of the standby site to these addresses. */
    private void routeAtStandbySite(String change, List<String> addresses) throws Exception {
        for (String host : STANDBY.keySet()) {
            on(host, routes(change + " blackhole ", addresses));
        }
    }

    private void routeOfClients(String change) throws Exception {
        shell(routes(change + " unreachable ", List.copyOf(STANDBY.values())));
    }

    private static String routes(String change, List<String> addresses) {
        return addresses.stream()
                .map(address -> "ip route " + change + address + "\n")
                .collect(Collectors.joining());
    }

    private long count(String host, String text) throws Exception {
        return rack.read(host, NODE_LOG)
                .lines()
                .filter(line -> line.contains(text))
                .count();
    }

    private List<String> values(String kind) throws Exception {
        return clients.lines(kind).stream().map(Line::value).toList();
    }

    private List<Long> numbers(String kind) throws Exception {
        return values(kind).stream().map(Long::valueOf).toList();
    }

    private static List<String> hosts() {
        return Stream.concat(FIRST.keySet().stream(), STANDBY.keySet().stream()).toList();
    }

    private static String names(Map<String, String> site) {
        return site.entrySet().stream()
                .map(host -> " '" + host.getValue() + " " + host.getKey() + "'")
                .collect(Collectors.joining());
    }

    private static String manual(String heading, int block) throws Exception {
        String page = switch (heading) {
            case "Move back", "Prepare again" -> "failback.md";
            case "A cluster with one user" -> "../reference/standby.md";
            default -> "standby.md";
        };
        return Manual.commands(page, heading).get(block);
    }

    /** Runs commands where the operator works. */
    private String shell(String commands) throws Exception {
        return succeeded(commands, rack.shell(manual("Standby site", 0) + commands));
    }

    private String on(String host, String commands) throws Exception {
        return succeeded(host + ": " + commands, rack.on(host, "set -e\n" + commands));
    }

    private static String succeeded(String commands, Result result) {
        System.out.println(
                Instant.now() + " " + commands.strip() + "\n" + result.text().indent(4));
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }
}
