// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.files.Cksum;
import dev.muster.hosts.request.HostQuery;
import dev.muster.planner.AnswerTopic;
import dev.muster.planner.Planning;
import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.Question;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One run of a command that has a plan: collects the first facts, and executes plans until one ends without a question. For one use. */
final class PlanRunner {
    private final Arguments arguments;
    private final Terminal terminal;
    private final Distribution distribution;

    private final HostCaller hosts;
    private final boolean createsCaches;

    /** {@code createsCaches} tells whether hosts create an AOT cache for a release. */
    PlanRunner(
            Arguments arguments,
            Terminal terminal,
            Distribution distribution,
            HostCaller hosts,
            boolean createsCaches) {
        this.arguments = arguments;
        this.terminal = terminal;
        this.distribution = distribution;

        this.hosts = hosts;
        this.createsCaches = createsCaches;
    }

    /**
     * Runs the command to its end.
     *
     * @throws CommandFailure if it does not succeed
     */
    void run() throws IOException, InterruptedException {
        TlsDirectory tls = TlsDirectory.of(arguments.find(Arguments.Option.TLS).orElse("tls"));
        Planning planning = new Planning(tls.facts());
        planning.request(arguments.facts());
        StepContext context =
                new StepContext(arguments, terminal, distribution, tls, hosts, new PlannedCluster(tls), planning);
        Optional<Artifact> artifact = Optional.empty();
        if (arguments.concernsService()) {
            artifact = describeService(context);
            context.ask(AnswerTopic.SURVEY, arguments.hosts(), new HostQuery.SurveyKeeper());
        } else {
            surveyCluster(context);
        }
        follow(
                planning,
                new StepExecutor(
                        context, new InstallationSteps(context, createsCaches), new ReleaseSteps(context, artifact)));
    }

    /**
     * Gives the planner the facts about the service. Returns the artifact for {@code deploy}, and empty for the other
     * commands.
     */
    private Optional<Artifact> describeService(StepContext context) throws IOException {
        List<String> operands = arguments.operands();
        if (operands.size() == 1) {
            context.planning().request(List.of("service " + operands.get(0).replace('\n', ' ')));
            return Optional.empty();
        }
        Artifact artifact = Artifact.read(operands.get(0), operands.get(1), context.tls(), terminal);
        context.planning().request(artifact.facts());
        return Optional.of(artifact);
    }

    private void surveyCluster(StepContext context) throws IOException {
        String release = distribution.release();
        Optional<String> backup = arguments.find(Arguments.Option.RESTORE);
        context.planning()
                .request(List.of(
                        "release " + release,
                        "build " + distribution.build(),
                        "backup " + (backup.isPresent() ? Cksum.of(List.of(Path.of(backup.get()))) : "")));
        hosts.setRelease(release);
        long start = System.nanoTime();
        context.survey(
                AnswerTopic.SURVEY,
                arguments.hosts(),
                arguments.hosts().stream().map(Arguments::nameOf).toList());
        // The duration of the survey bounds how far the readings of synchronized clocks can differ, so it is rounded
        // up.
        context.planning()
                .request(List.of("seconds " + (TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) + 1)));
    }

    private static void follow(Planning planning, StepExecutor steps) throws IOException, InterruptedException {
        for (boolean hasBegun = false; ; hasBegun = true) {
            List<HostStep> plan = nextPlan(planning, hasBegun);
            for (HostStep step : plan) {
                steps.execute(step);
            }
            if (plan.isEmpty() || !(plan.get(plan.size() - 1).action() instanceof Question)) {
                return;
            }
        }
    }

    /** Returns the next steps. Reports an exception of the planner as a failure, because a host can cause one with a malformed fact. */
    private static List<HostStep> nextPlan(Planning planning, boolean hasBegun) {
        try {
            return planning.nextSteps();
        } catch (RuntimeException e) {
            throw hasBegun
                    ? CommandFailure.incomplete("the rest of the plan cannot be computed (" + e + ")")
                    : CommandFailure.refused(
                            "the plan cannot be computed from the answers of the hosts, so nothing was changed: " + e);
        }
    }
}
