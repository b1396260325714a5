// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.ssh.Answer;
import dev.muster.hosts.ssh.Call;
import dev.muster.hosts.ssh.Listener;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends requests to hosts on behalf of steps: to one host, to all at once, or in groups. For one thread. */
final class HostCaller {
    private static final int GROUP_SIZE = 8;

    private final Transport transport;
    private final Terminal terminal;
    private String release = "";

    /** Begins a call, and returns while it runs. */
    @FunctionalInterface
    interface Transport {
        CompletableFuture<Answer> start(String host, String release, Call call, Listener listener) throws IOException;
    }

    HostCaller(Transport transport, Terminal terminal) {
        this.transport = transport;
        this.terminal = terminal;
    }

    /** Names the release that the command installs. Until then, a host uses the programs that it has. */
    void setRelease(String name) {
        release = name;
    }

    private CompletableFuture<Answer> start(String host, Call call, Listener listener) {
        try {
            return transport.start(host, release, call, listener);
        } catch (IOException e) {
            throw new CommandFailure(
                    CommandFailure.FAILED,
                    "ssh cannot be started (expected: the client of OpenSSH on the path): " + e.getMessage());
        }
    }

    Answer ask(String host, HostRequest request) {
        return start(host, Call.of(request), Listener.NONE).join();
    }

    /** Calls all hosts at the same time, and waits for all answers. */
    HostAnswers together(List<String> hosts, HostRequest request) {
        return together(hosts, host -> Call.of(request));
    }

    /** Like {@link #together(List, HostRequest)}, with a call for each host. No host is called unless all calls can be prepared. */
    HostAnswers together(List<String> hosts, Function<String, Call> calls) {
        List<Call> prepared = hosts.stream().map(calls).toList();
        List<CompletableFuture<Answer>> running = IntStream.range(0, hosts.size())
                .mapToObj(i -> start(hosts.get(i), prepared.get(i), Listener.NONE))
                .toList();
        Map<String, Answer> answers = new LinkedHashMap<>();
        for (int i = 0; i < hosts.size(); i++) {
            answers.put(hosts.get(i), running.get(i).join());
        }
        return new HostAnswers(answers);
    }

    /** Like {@link #together(List, HostRequest)}. A failure on any host ends the command. */
    HostAnswers everywhere(List<String> hosts, HostRequest request) {
        return everywhere(hosts, host -> Call.of(request));
    }

    /** Like {@link #everywhere(List, HostRequest)}, with a call for each host. */
    HostAnswers everywhere(List<String> hosts, Function<String, Call> calls) {
        Map<String, Call> prepared = new HashMap<>();
        HostAnswers answers = together(hosts, host -> prepared.computeIfAbsent(host, calls));
        for (String host : answers.failed()) {
            terminal.say(host + ": "
                    + Objects.requireNonNull(prepared.get(host)).request().label() + " failed: "
                    + answers.of(host).errorText());
        }
        if (!answers.failed().isEmpty()) {
            throw CommandFailure.reported(CommandFailure.FAILED);
        }
        return answers;
    }

    /**
     * Calls eight hosts at a time, and prints their output. A failure ends the command before the next group. Use this
     * for requests that start programs: a start has a time limit, which too many simultaneous starts could exceed if
     * the hosts are virtual machines that share their CPUs.
     */
    void reportInGroups(List<String> hosts, HostRequest request) {
        for (int first = 0; first < hosts.size(); first += GROUP_SIZE) {
            report(everywhere(hosts.subList(first, Math.min(hosts.size(), first + GROUP_SIZE)), request));
        }
    }

    /** Prints the output of all hosts as the result of the command. */
    void report(HostAnswers answers) {
        answers.report().forEach(terminal::print);
    }

    /** Calls one host, and prints its output and its errors while it runs. Returns the exit code. */
    int show(String host, HostRequest request) {
        return follow(host, request, terminal::print, terminal::printError);
    }

    /** Calls one host, and passes its lines on while it runs. Returns the exit code. */
    int follow(String host, HostRequest request, Consumer<String> output, Consumer<String> errors) {
        return follow(host, Call.of(request), output, errors);
    }

    int follow(String host, Call call, Consumer<String> output, Consumer<String> errors) {
        return Math.min(
                start(host, call, passingOn(output, errors, false)).join().code(), Answer.NO_ANSWER);
    }

    /** Begins a call whose output has no limit, and passes its lines on while it runs. */
    CompletableFuture<Answer> stream(
            String host, HostRequest request, Consumer<String> output, Consumer<String> errors) {
        return start(host, Call.of(request), passingOn(output, errors, true));
    }

    private static Listener passingOn(Consumer<String> output, Consumer<String> errors, boolean isUnbounded) {
        return new Listener() {
            @Override
            public boolean isUnbounded() {
                return isUnbounded;
            }

            @Override
            public boolean output(String line) {
                output.accept(line);
                return false;
            }

            @Override
            public void error(String line) {
                errors.accept(line);
            }
        };
    }
}
