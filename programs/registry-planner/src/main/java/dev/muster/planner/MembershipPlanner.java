// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which node runs on which host, and at which address. For one plan. */
final class MembershipPlanner {
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Survey survey;
    private final PlanBuilder plan;

    MembershipPlanner(PlannerInput input, Survey survey, PlanBuilder plan) {
        this.request = input.request();
        this.folder = input.folder();
        this.survey = survey;
        this.plan = plan;
    }

    Cluster decide() {
        Optional<Host> witness = witness();
        Peers known = witness.map(Host::peers).orElse(Peers.NONE);
        leaveOutAbsent(known);
        return witness.isPresent() ? existing(witness.get()) : founded();
    }

    /**
     * Returns the host whose {@code peers} are authoritative for the cluster. Avoids a host that has missed a membership change, whose
     * {@code peers} equal the former ones of another host.
     */
    private Optional<Host> witness() {
        List<Host> hosts = survey.installed().stream()
                .filter(host -> !host.peers().isEmpty())
                .toList();
        List<Host> older =
                hosts.stream().filter(host -> !request.adds(host.destination())).toList();
        Predicate<Host> isOutdated = host -> older.stream()
                .anyMatch(
                        other -> other.formerPeers().nodes().equals(host.peers().nodes())
                                && !other.peers().nodes().equals(host.peers().nodes()));
        return older.stream()
                .filter(isOutdated.negate())
                .findFirst()
                .or(() -> hosts.stream().findFirst());
    }

    /**
     * Skips the members that do not answer, and refuses the command if any other host does not answer: it may have a cluster of its own.
     */
    private void leaveOutAbsent(Peers known) {
        boolean refused = false;
        for (Map.Entry<String, String> absent : survey.absent().entrySet()) {
            String host = absent.getKey();
            if (known.on(host).isPresent() && !request.adds(host)) {
                plan.say(host + " does not answer and is left out: " + absent.getValue());
            } else {
                refused = true;
                plan.problem(host + ": ssh cannot run commands as root there: " + absent.getValue()
                        + " (expected: a key, bash, and the user root or sudo without a password)");
            }
        }
        if (refused) {
            plan.stopAtProblems();
        }
    }

    private Cluster founded() {
        if (!request.command().bringsUp()) {
            throw plan.refuse("there is no node on " + PlanBuilder.names(survey.hosts())
                    + " (expected: the hosts of a cluster); to" + " install a new cluster, run: hosts.sh setup "
                    + PlanBuilder.names(survey.hosts()));
        }
        List<Cluster.Seat> seats = new ArrayList<>();
        for (Host host : survey.hosts()) {
            PeerEntry member = new PeerEntry(
                    "n" + (seats.size() + 1), survey.endpointOf(host, PeerEntry.DEFAULT_PORT), host.name());
            seats.add(new Cluster.Seat(host, member, Optional.empty()));
            requireNoData(host, plan);
        }
        return new Cluster(survey, seats, peers(seats, List.of()), true, Optional.empty());
    }

    private Cluster existing(Host witness) {
        Peers before = witness.peers();
        Optional<PeerEntry> leaving = request.lost()
                .filter(lost -> request.command().changesMembers())
                .flatMap(lost -> leaving(lost, before));
        Peers remaining = leaving.map(before::without).orElse(before);
        Peers known = newHost().map(host -> withNew(host, remaining, before)).orElse(remaining);

        List<Cluster.Seat> seats = new ArrayList<>();
        for (Host host : survey.hosts()) {
            Optional<PeerEntry> member = known.on(host);
            if (member.isEmpty()) {
                notAMember(host.destination(), known);
            } else if (host.hasNode() && !host.knows(witness) && !witness.knows(host)) {
                // Node names and certificates cannot detect this: all clusters have nodes named n1, n2 and n3, and a
                // standby site has the same CA.
                plan.problem(host + " has a node of another cluster than " + witness + ", with the hosts "
                        + host.peers().places() + " (expected: hosts of one cluster)");
            } else {
                seats.add(seat(host, member.get()));
            }
        }
        List<PeerEntry> absent = new ArrayList<>();
        for (String host : survey.absent().keySet()) {
            known.on(host)
                    .ifPresentOrElse(
                            member -> absent.add(new PeerEntry(member.node(), member.endpoint(), Host.nameOf(host))),
                            () -> notAMember(host, known));
        }
        Peers peers = peers(seats, absent);
        requireAll(known, peers);
        return new Cluster(survey, seats, peers, false, leaving.map(PeerEntry::node));
    }

    private Optional<Host> newHost() {
        return survey.hosts().stream()
                .filter(host -> request.adds(host.destination()))
                .findFirst();
    }

    /** Returns the member on the lost host; none if an interrupted run has removed it from all settings. */
    private Optional<PeerEntry> leaving(String lost, Peers known) {
        // Ignores an entry of outdated settings if its node name has since been given to another host.
        Optional<PeerEntry> member = known.on(lost)
                .or(() -> survey.hosts().stream()
                        .flatMap(host -> host.peers().on(lost).stream())
                        .filter(outdated -> known.withNode(outdated.node()).isEmpty())
                        .findFirst());
        boolean wasRemoved = survey.hosts().stream()
                        .anyMatch(host -> host.formerPeers().on(lost).isPresent())
                && newHost().map(host -> known.on(host).isPresent()).orElse(true);
        if (member.isEmpty() && !wasRemoved) {
            throw plan.refuse(
                    lost + " is not a host of the cluster (expected: one in \"peers\": " + known.places() + ")");
        }
        return member;
    }

    /** Adds a member on the new host, unless an interrupted run has done that. */
    private Peers withNew(Host host, Peers known, Peers before) {
        boolean sharesName = survey.installed().stream()
                .anyMatch(other -> !other.equals(host) && other.node().equals(host.node()));
        if (known.on(host).isPresent() && !sharesName) {
            return known;
        }
        if (host.hasNode() && (sharesName || !host.mark().equals(MemberChange.MARK))) {
            throw plan.refuse(host + " has the node " + host.node()
                    + ", which is no member of this cluster; a removed node cannot"
                    + " join again (expected: a host without a node). Run: hosts.sh down " + host + ". Then move"
                    + " /etc/muster/muster.yaml and the content of /var/lib/muster away on " + host
                    + ", and run this command again");
        }
        if (!host.hasNode()) {
            requireNoData(host, plan);
        }
        String endpoint = survey.endpointOf(host, before.members().get(0).port());
        return known.with(new PeerEntry(host.hasNode() ? host.node() : unusedName(), endpoint, host.name()));
    }

    /**
     * Returns a name that no node of this cluster has had. Names are not reused, because a removed node may come back,
     * and its certificate may still exist.
     */
    private String unusedName() {
        Stream<String> nodes = survey.hosts().stream()
                .flatMap(host -> Stream.of(host.peers(), host.formerPeers()))
                .flatMap(peers -> peers.nodes().stream());
        Stream<String> certificates = folder.files().stream().filter(file -> file.matches("n\\d+(-key)?\\.pem"));
        long highest = Stream.concat(nodes, certificates)
                .map(name -> name.replaceAll("\\D", ""))
                .filter(digits -> digits.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
        return "n" + (highest + 1);
    }

    private Cluster.Seat seat(Host host, PeerEntry known) {
        if ((!request.command().renews() && isUnresolved(host, known)) || leadsTo(host, known)) {
            return new Cluster.Seat(host, new PeerEntry(known.node(), known.endpoint(), host.name()), Optional.empty());
        }
        String endpoint = survey.endpointOf(host, known.port());
        if (request.command().bringsUp()) {
            plan.problem(host + ": \"peers\" has " + known.endpoint()
                    + ", which does not lead to this host any more (expected: " + endpoint
                    + "); to change \"peers\" on all hosts, run: hosts.sh restart "
                    + String.join(" ", request.hosts()));
        }
        return new Cluster.Seat(
                host, new PeerEntry(known.node(), endpoint, host.name()), Optional.of(known.endpoint()));
    }

    /**
     * Reports a problem for each host that cannot resolve this member's name in {@code peers}, and returns whether
     * there is any. Such a failure does not mean that the member's host has moved.
     */
    private boolean isUnresolved(Host host, PeerEntry member) {
        String name = host.name();
        List<Host> unable = survey.hosts().stream()
                .filter(each ->
                        member.place().equals(name) && each.resolve(name).isEmpty())
                .toList();
        for (Host each : unable) {
            plan.problem(each + " cannot resolve " + name + " (expected: the address of " + name
                    + ", because \"peers\" has this" + " name); correct DNS or /etc/hosts on " + each);
        }
        return !unable.isEmpty();
    }

    /**
     * Returns whether the member's endpoint still points to this host. A DNS name other than the ssh name was chosen by an administrator,
     * and is always accepted.
     */
    private boolean leadsTo(Host host, PeerEntry member) {
        String place = member.place();
        return place.equals(host.name())
                ? survey.isKnownByName(host)
                : !ADDRESS.matcher(place).matches() || host.hasAddress(place);
    }

    private Peers peers(List<Cluster.Seat> seats, List<PeerEntry> absent) {
        List<PeerEntry> members = Stream.concat(seats.stream().map(Cluster.Seat::member), absent.stream())
                .sorted(Comparator.comparing(PeerEntry::toString))
                .toList();
        requireDistinct(members, PeerEntry::endpoint, "address");
        requireDistinct(members, PeerEntry::node, "node");
        return new Peers(members);
    }

    private void requireDistinct(List<PeerEntry> members, Function<PeerEntry, String> property, String what) {
        List<String> values = members.stream().map(property).toList();
        values.stream()
                .distinct()
                .filter(value -> Collections.frequency(values, value) > 1)
                .forEach(value -> plan.problem("two of the hosts have the same " + what + " " + value
                        + " (expected: different hosts, all of one cluster)"));
    }

    private void requireAll(Peers known, Peers planned) {
        for (PeerEntry member : known.members()) {
            if (planned.withNode(member.node()).isEmpty()) {
                String host = member.name().isEmpty() ? member.place() : member.name();
                plan.problem("the cluster has the node " + member.node() + " on " + host
                        + ", too (expected: all hosts of the"
                        + " cluster, also those that do not answer); to take a host out, run: hosts.sh remove " + host
                        + " "
                        + String.join(" ", request.hosts()));
            }
        }
    }

    private void notAMember(String host, Peers known) {
        plan.problem(host + " is not a host of the cluster (expected: one in \"peers\": " + known.places()
                + "); to add it, run:"
                + " hosts.sh add " + host + " HOST...; to put it in the place of a lost host: hosts.sh replace LOST "
                + host
                + " OTHER...");
    }

    static void requireNoData(Host host, PlanBuilder plan) {
        if (host.hasData()) {
            plan.problem(host + ": " + host.facts().text("data")
                    + " has data (expected: an empty folder for a new node); move the" + " data away");
        }
    }
}
