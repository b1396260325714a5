// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The hosts of a command, in its order. Immutable.
 *
 * @param hosts those that have answered
 * @param absent the others, each with the reason
 */
record Survey(List<Host> hosts, Map<String, String> absent) {
    /** The fact that takes the place of the answer of a host to which the command has not connected. */
    static final String UNASKED = "unasked";

    private static final int CLOCK_LIMIT_SECONDS = 5;
    private static final int MAX_NODES = 5;

    /** Splits the hosts of the command into those that have answered and those that have not. */
    static Survey of(PlannerInput input) {
        List<Host> hosts = new ArrayList<>();
        Map<String, String> absent = new LinkedHashMap<>();
        for (String destination : input.request().hosts()) {
            Facts facts = input.about(AnswerTopic.SURVEY).getOrDefault(destination, Facts.NONE);
            Host.of(destination, facts)
                    .ifPresentOrElse(hosts::add, () -> absent.put(destination, reason(destination, facts)));
        }
        return new Survey(hosts, absent);
    }

    /** Reports what is wrong with each host. */
    void validate(Request request, PlanBuilder plan) {
        if (hosts.size() + absent.size() > MAX_NODES) {
            plan.problem((hosts.size() + absent.size()) + " hosts with a node (expected: 1 to " + MAX_NODES + ")");
        }
        hosts.forEach(host -> problemsOf(host, request).forEach(problem -> plan.problem(host + ": " + problem)));
        compareClocks(hosts, request.surveySeconds(), plan);
    }

    /** Refuses the command if the host of a node is reachable but lacks a required program, instead of skipping that host. */
    static void refuseUnfitHosts(PlannerInput input, PlanBuilder plan) {
        List<String> unfit = input.request().hosts().stream()
                .filter(host -> input.about(AnswerTopic.SURVEY)
                        .getOrDefault(host, Facts.NONE)
                        .has("unfit"))
                .toList();
        if (!unfit.isEmpty()) {
            unfit.forEach(host -> plan.problem(
                    host + ": " + reason(host, input.about(AnswerTopic.SURVEY).getOrDefault(host, Facts.NONE))));
            plan.stopAtProblems();
        }
    }

    static List<String> problemsOf(Host host, Request request) {
        List<String> problems = new ArrayList<>(host.facts().all("problem"));
        if (!host.facts().find("build").orElse(request.build()).equals(request.build())) {
            problems.add(
                    "/opt/" + request.release()
                            + " is another build of this release (expected: the same, or none); stop the node and rename that folder");
        }
        return problems;
    }

    static String reason(String destination, Facts facts) {
        String reason =
                facts.has("error") ? String.join("\n", facts.all("error")).strip() : "its answer is incomplete";
        return reason.contains("Host key verification failed")
                ? reason + "; to accept the key of this host, connect once by hand: ssh " + destination
                : reason;
    }

    /**
     * Returns the text that follows the host name in the message about a host without a usable answer, such as "does
     * not answer: REASON".
     */
    static String failure(String destination, Facts facts) {
        if (facts.has(UNASKED)) {
            return "is not asked: " + reason(destination, facts);
        }
        return (facts.has("unfit") ? "cannot run the command: " : "does not answer: ") + reason(destination, facts);
    }

    /** Compares each clock with the median, assuming that most clocks are right. */
    private static void compareClocks(List<Host> hosts, long surveySeconds, PlanBuilder plan) {
        List<Host> sorted =
                hosts.stream().sorted(Comparator.comparingLong(Host::clock)).toList();
        for (Host host : hosts) {
            Host middle = sorted.get((sorted.size() - 1) / 2);
            long difference = host.clock() - middle.clock();
            if (Math.abs(difference) > CLOCK_LIMIT_SECONDS + surveySeconds) {
                plan.problem(host + ": its clock differs by " + difference + " s from that of " + middle
                        + " (expected: at most " + CLOCK_LIMIT_SECONDS
                        + " s); synchronize the clocks, for example with chrony");
            }
        }
    }

    List<Host> installed() {
        return hosts.stream().filter(Host::hasNode).toList();
    }

    /** Returns the hosts whose nodes were members before this command. */
    List<Host> members(Request request) {
        return installed().stream()
                .filter(host -> !request.adds(host.destination()))
                .toList();
    }

    List<Host> fresh() {
        return hosts.stream().filter(host -> !host.hasNode()).toList();
    }

    /** Whether all hosts resolve the name of this host to the same address, and the host has that address. */
    boolean isKnownByName(Host host) {
        Optional<String> address = host.resolve(host.name()).filter(host::hasAddress);
        return address.isPresent()
                && hosts.stream().allMatch(each -> each.resolve(host.name()).equals(address));
    }

    /** Returns the endpoint for a node on this host: with its name if possible, because an address may change. */
    String endpointOf(Host host, int port) {
        return PeerEntry.endpoint(isKnownByName(host) ? host.name() : host.address(), port);
    }
}
