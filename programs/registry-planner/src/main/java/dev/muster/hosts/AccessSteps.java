// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.host.layout.HostFile;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.request.OperatorRequest;
import dev.muster.planner.AnswerTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Executes the steps that change the cluster's members or access rights. They run on the host of a node, with the
 * operator's certificate.
 */
record AccessSteps(StepContext context) {
    private static final int MAX_TOKENS_PER_HOST = 1000;
    /**
     * The number of tokens that fit into one request, even if all have the maximum length and each character is
     * escaped.
     */
    private static final int TOKENS_PER_REQUEST = 200;

    private static final Pattern TOKEN = Pattern.compile("\\p{Graph}{1,4096}");

    /**
     * Runs a subcommand of the hidden command {@code muster tour} on a host. If it fails, the command ends with a
     * message that begins with {@code consequence}.
     */
    void change(String host, String command, List<String> names, String consequence) {
        run(host, tour(host, command, names), context.terminal()::printError, CommandFailure.incomplete(consequence));
    }

    private OperatorRequest tour(String host, String command, List<String> names) {
        return new OperatorRequest.ChangeAccess(
                context.cluster().operatorFor(host), context.cluster().endpoints(), command, names);
    }

    void admitKeepers(String host) {
        CommandFailure failure = new CommandFailure(
                CommandFailure.INCOMPLETE,
                "all nodes serve, but the keepers are not admitted yet; run this command again");
        run(
                host,
                new OperatorRequest.AdmitKeepers(
                        context.cluster().operatorFor(host), context.cluster().endpoints()),
                context.terminal()::print,
                failure);
    }

    void changeMembers(String host, List<String> words) {
        CommandFailure failure = CommandFailure.incomplete("the change of the members is not confirmed");
        run(
                host,
                new OperatorRequest.ChangeMembers(context.cluster().operatorFor(host), words),
                context.terminal()::print,
                failure);
    }

    /**
     * Collects from the targets the tokens that services could read there, and revokes them with a request to
     * {@code host}.
     */
    void revokeTokens(List<String> targets, String host) {
        List<String> tokens = new ArrayList<>();
        context.hosts()
                .everywhere(targets, new HostQuery.ListExposedTokens())
                .byHost()
                .forEach((target, answer) -> {
                    if (answer.output().size() > MAX_TOKENS_PER_HOST
                            || !answer.output().stream().allMatch(TOKEN.asMatchPredicate())) {
                        throw CommandFailure.incomplete(
                                target + " has invalid files in " + HostFile.EXPOSED_TOKENS.path()
                                        + " (expected: at most " + MAX_TOKENS_PER_HOST
                                        + ", each with one token), so no token is revoked");
                    }
                    tokens.addAll(answer.output());
                });
        for (int first = 0; first < tokens.size(); first += TOKENS_PER_REQUEST) {
            HostRequest request = new OperatorRequest.RevokeTokens(
                    context.cluster().operatorFor(host),
                    context.cluster().endpoints(),
                    List.copyOf(tokens.subList(first, Math.min(tokens.size(), first + TOKENS_PER_REQUEST))));
            run(
                    host,
                    request,
                    context.terminal()::printError,
                    CommandFailure.incomplete("tokens that services could read are still valid"));
        }
        context.hosts().everywhere(targets, new HostChange.ForgetExposedTokens());
    }

    /**
     * Asks the first target which certificates the restored cluster admits, and all targets for the keyspaces of their
     * services.
     */
    void askAfterRestore(List<String> targets) {
        context.ask(AnswerTopic.ACCESS, targets.subList(0, 1), tour(targets.get(0), "list-access", List.of()));
        context.ask(AnswerTopic.KEYSPACES, targets, new HostQuery.ListKeyspaces());
    }

    private void run(String host, HostRequest request, Consumer<String> output, CommandFailure failure) {
        if (context.hosts().follow(host, request, output, context.terminal()::printError) != 0) {
            throw failure;
        }
    }
}
