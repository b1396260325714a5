// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.planner.step.ReleaseStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A service on a simulated host: its files, and the history of the keeper. */
final class DeployedService {
    private static final List<String> COMPLETE = List.of("complete");

    /** Further facts, which win over the true ones. */
    final List<String> claims = new ArrayList<>();
    /** The releases that do not start on this host. */
    final Set<String> failing = new HashSet<>();

    final Set<String> kept = new TreeSet<>();
    final Set<String> keyspaces = new TreeSet<>();

    boolean hasHome;
    boolean hasData;
    boolean savesDataAtItsStop;
    int restarts;

    /** Whether the command of {@code --verify} rejects a release on this host, and the releases that it has seen. */
    final Set<String> rejected = new HashSet<>();

    final List<String> verified = new ArrayList<>();

    /** The digest of the secrets of the last completed command, and that of the secrets with which the unit has become ready since. */
    String secrets = "";

    Optional<String> accepted = Optional.empty();
    /** The number of renewals that its certificate has had. */
    Optional<Integer> certificate = Optional.empty();

    List<String> shared = List.of();
    String pending = "";
    String running = ServiceState.NONE;
    /** The release in the file of the manifest. */
    String manifest = "";

    /** The newest first. */
    private final List<String> history = new ArrayList<>();

    private final Map<String, String> states = new HashMap<>();
    private final Set<String> served = new HashSet<>();

    List<String> survey(List<String> release) {
        List<String> facts = new ArrayList<>(List.of("free 1000000", "manifest " + manifest, "pending " + pending));
        history.forEach(id -> facts.add("release " + id + " " + (id.equals(running) ? "current" : states.get(id))));
        kept.forEach(id -> facts.add("kept " + id));
        shared.forEach(line -> facts.add("shared " + line));
        keyspaces.forEach(keyspace -> facts.add("keyspaces " + keyspace));
        certificate.ifPresent(renewal -> facts.add("certificate"));
        release.stream().limit(1).filter(kept::contains).forEach(id -> facts.add("intact"));
        facts.add("secrets " + accepted.orElse(secrets));
        facts.add(accepted.isPresent() ? "staged" : "");
        facts.add(kept.isEmpty() && certificate.isEmpty() ? "" : "installed");
        facts.add(hasHome ? "home" : "");
        facts.add(hasData ? "data" : "");
        facts.addAll(claims);
        facts.addAll(COMPLETE);
        return facts;
    }

    List<String> check(String release) {
        return kept.contains(release) && served.contains(release) ? COMPLETE : List.of("error " + release + " is gone");
    }

    List<String> change(Command command, String release) {
        if (release.equals(ServiceState.NONE)) {
            states.replace(running, "withdrawn");
            running = release;
            manifest = "";
            return COMPLETE;
        }
        assertThat(hasHome).as("the service has its user").isTrue();
        assertThat(
                        command == Command.DEPLOY
                                ? kept.contains(release)
                                : check(release).equals(COMPLETE))
                .as("the host has the files of %s", release)
                .isTrue();
        manifest = release;
        if (command == Command.ROLLBACK && "earlier".equals(states.get(release))) {
            history.subList(0, history.indexOf(release)).forEach(id -> states.replace(id, "earlier", "withdrawn"));
        }
        if (release.equals(running)) {
            states.put(release, "earlier");
            return COMPLETE;
        }
        history.remove(release);
        history.add(0, release);
        if (failing.contains(release)) {
            states.put(release, "failed");
            return List.of("error");
        }
        states.put(release, "earlier");
        served.add(release);
        running = release;
        return COMPLETE;
    }

    /** Secrets count as failing if their digest is among {@link #failing}. */
    List<String> deploy(String release, Optional<String> given) {
        if (!given.equals(accepted)) {
            settle();
        }
        if (given.filter(failing::contains).isPresent()) {
            return List.of("error");
        }
        List<String> answer = change(Command.DEPLOY, release);
        accepted = given.filter(digest -> answer.equals(COMPLETE));
        return answer;
    }

    void settle() {
        secrets = accepted.orElse(secrets);
        accepted = Optional.empty();
    }

    List<String> verify(String release) {
        assertThat(running).isEqualTo(release);
        verified.add(release);
        return rejected.contains(release) ? List.of("error") : COMPLETE;
    }

    List<String> restart() {
        restarts++;
        return failing.contains(running) ? List.of("error") : COMPLETE;
    }

    List<String> remove(boolean deletesHome, boolean hasConsent) {
        hasData |= savesDataAtItsStop && !running.equals(ServiceState.NONE);
        var _ = change(Command.ROLLBACK, ServiceState.NONE);
        kept.clear();
        certificate = Optional.empty();
        accepted = Optional.empty();
        secrets = "";
        pending = "";
        if (deletesHome && hasData && !hasConsent) {
            return List.of("error");
        }
        hasData &= !deletesHome;
        hasHome &= !deletesHome;
        return COMPLETE;
    }

    void finish(ReleaseStep.FinishRelease step) {
        List<String> surplus = step.surplus();
        settle();
        shared = step.shared();
        assertThat(surplus).doesNotContain(running, manifest);
        pending = "";
        surplus.forEach(kept::remove);
    }
}
