// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A service on one host, as that host has described it. Immutable.
 *
 * @param host with the facts about its keeper
 */
record ServiceState(Host host, Facts facts) {
    /** Stands for the release of a host that has no unit of the service. */
    static final String NONE = "none";

    private static final Set<String> IN_FORCE = Set.of("current", "unready", "stopped", "partial");
    private static final String EARLIER = "earlier";
    private static final Pattern PENDING =
            Pattern.compile("(deploy|rollback) %1$s (%1$s|%2$s)".formatted(Service.RELEASE, NONE));

    /**
     * A deployment or rollback that has begun to change this host and has not finished, as the host has recorded it.
     *
     * @param former what the host had before that command
     */
    record Pending(Command command, String target, String former) {}

    /** Whether a host has printed all of its facts. */
    static boolean isComplete(Facts facts) {
        return !facts.has("error") && facts.has("complete");
    }

    /** Returns the releases in the history of the keeper, the newest first. */
    List<String> history() {
        return releases(state -> true);
    }

    /**
     * Returns the releases that the service's units currently have. There are several if a deployment has not reached
     * all copies of the unit.
     */
    List<String> inForce() {
        return releases(IN_FORCE::contains);
    }

    /** Returns the releases that a rollback on this host may choose, the newest first. */
    List<String> earlier() {
        return releases(EARLIER::equals);
    }

    /** Whether a release is in force, or has served and was neither withdrawn nor has failed since. */
    boolean accepts(String release) {
        return has(release) || earlier().contains(release);
    }

    boolean has(String release) {
        return inForce().equals(release.equals(NONE) ? List.of() : List.of(release));
    }

    /** Whether nothing is left to do for a release: all copies are ready with it and with the present variables, and the manifest has it, too. */
    boolean serves(String release) {
        return releases("current"::equals).contains(release)
                && facts.text("manifest").equals(release)
                && !facts.has("outdated");
    }

    /** Returns the digest of the service's current secrets on this host; empty if it has none. */
    String secrets() {
        return facts.text("secrets");
    }

    /** Whether the service's current secrets on this host come from an unfinished deployment. */
    boolean hasStagedSecrets() {
        return facts.has("staged");
    }

    /** Whether the home directory of the service has any file. */
    boolean hasData() {
        return facts.has("data");
    }

    /** Returns the step that tells what the command has done on this host. */
    Message.Outcome outcome(Message.Effect effect) {
        return new Message.Outcome(host.destination(), effect, String.join(" ", inForce()));
    }

    static List<Host> hostsOf(List<ServiceState> states) {
        return states.stream().map(ServiceState::host).toList();
    }

    /** Returns the state of the service on each host that gave a complete answer. */
    static List<ServiceState> ofAnswers(List<Host> hosts, Map<String, Facts> answers) {
        return hosts.stream()
                .map(host -> new ServiceState(host, answers.getOrDefault(host.destination(), Facts.NONE)))
                .filter(state -> isComplete(state.facts()))
                .toList();
    }

    boolean isStopped() {
        return !releases("stopped"::equals).isEmpty();
    }

    /** Returns the releases whose files the host has. */
    List<String> kept() {
        return facts.words("kept").stream()
                .filter(Service.RELEASE.asMatchPredicate())
                .toList();
    }

    /** Returns which releases this host has got together with which hosts, the newest first. */
    List<Retention.Shared> shared() {
        return facts.all("shared").stream()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(words -> Service.RELEASE.matcher(words.get(0)).matches())
                .map(words -> new Retention.Shared(words.get(0), words.subList(1, words.size())))
                .toList();
    }

    /** Returns the note of an unfinished command. Ignores it if a command on the host itself has deployed another release since. */
    Optional<Pending> pending() {
        List<String> words = facts.words("pending");
        if (!PENDING.matcher(String.join(" ", words)).matches()) {
            return Optional.empty();
        }
        return Optional.of(new Pending(
                        words.get(0).equals("deploy") ? Command.DEPLOY : Command.ROLLBACK, words.get(1), words.get(2)))
                .filter(note -> words.subList(1, 3).containsAll(inForce()));
    }

    /** Returns the release to which the host returns if a change to {@code target} fails. */
    String former(String target) {
        return pending()
                .filter(note -> note.target().equals(target))
                .map(Pending::former)
                .or(() -> inForce().stream()
                        .filter(release -> !release.equals(target))
                        .reduce((newer, older) -> older))
                .orElse(has(target) ? target : NONE);
    }

    /** Describes what the host has now. */
    String describe() {
        return host + " has " + (has(NONE) ? "no release" : String.join(" and ", inForce()));
    }

    private List<String> releases(Predicate<String> state) {
        return facts.all("release").stream()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(words -> words.size() == 2 && state.test(words.get(1)))
                .map(words -> words.get(0))
                .toList();
    }
}
