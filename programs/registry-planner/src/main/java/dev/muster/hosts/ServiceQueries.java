// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.ReleaseList;
import dev.muster.host.control.Request;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Answer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Reads the logs and the history of a service on all its hosts at once. A host that fails does not hold up the others. */
record ServiceQueries(List<String> targets, String service, HostCaller hosts, Terminal terminal) {
    /** Returns the exit code when all hosts have ended. */
    int logs(List<String> options, BiConsumer<String, String> lines) {
        List<CompletableFuture<Boolean>> calls =
                targets.stream().map(host -> log(host, options, lines)).toList();
        return exitCode(calls.stream().filter(CompletableFuture::join).count());
    }

    private CompletableFuture<Boolean> log(String host, List<String> options, BiConsumer<String, String> lines) {
        return hosts.stream(
                        host,
                        new HostQuery.ReadLog(service, options),
                        line -> lines.accept(Arguments.nameOf(host), line),
                        line -> terminal.printError(host + ": " + line))
                .thenApply(answer -> {
                    if (answer.code() >= Answer.NO_ANSWER) {
                        terminal.say(host + " does not answer; going on without it");
                    }
                    return !answer.hasFailed();
                });
    }

    int history(BiConsumer<String, ReleaseList> releases) {
        HostAnswers answers = hosts.together(targets, new HostQuery.ListReleases(service));
        answers.problems("its releases are unknown").forEach(terminal::say);
        long answered = 0;
        for (String host : targets) {
            Answer answer = answers.of(host);
            Optional<ReleaseList> list = answer.hasFailed() ? Optional.empty() : parse(answer);
            if (list.isPresent()) {
                releases.accept(Arguments.nameOf(host), list.get());
                answered++;
            } else if (!answer.hasFailed()) {
                terminal.say(host + ": its answer is invalid (expected: a list of releases)");
            }
        }
        return exitCode(answered);
    }

    private Optional<ReleaseList> parse(Answer answer) {
        try {
            return JsonParser.parseString(String.join("\n", answer.output())) instanceof JsonObject json
                            && new Request.History(service, false).readAnswer(json) instanceof ReleaseList list
                    ? Optional.of(list)
                    : Optional.empty();
        } catch (JsonParseException | RefusalException e) {
            return Optional.empty();
        }
    }

    private int exitCode(long answered) {
        return answered == targets.size() ? 0 : answered == 0 ? CommandFailure.FAILED : CommandFailure.INCOMPLETE;
    }
}
