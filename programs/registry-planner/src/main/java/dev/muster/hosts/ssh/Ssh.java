// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import dev.muster.hosts.request.Envelope;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.wire.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs calls as root on hosts. All calls to one host share a connection; if that has ended, the next call opens another one. Thread-safe. */
public final class Ssh implements AutoCloseable {
    /**
     * The maximum number of simultaneous logins. By default, sshd begins to drop connections when ten have not
     * authenticated yet, and the sshd of a jump host sees the connections to all hosts.
     */
    static final int MAX_HANDSHAKES = 8;

    /**
     * The command that starts bash as root on a host, in a syntax that any login shell accepts. It passes the fields of
     * SSH_CONNECTION as arguments, because sudo would drop the variable.
     */
    private static final String REMOTE_COMMAND = "exec sh -c '"
            + "if [ \"$(id -u)\" = 0 ]; then exec bash -s -- $SSH_CONNECTION; else exec sudo -n bash -s -- $SSH_CONNECTION; fi'";

    /**
     * The options of each connection, which override the ssh configuration. No credentials are forwarded, because root on a
     * compromised host could use the operator's agent to log in to all other hosts.
     */
    private static final List<String> OPTIONS = Stream.of(
                    "BatchMode=yes",
                    "ConnectTimeout=30",
                    "ServerAliveInterval=10",
                    "RequestTTY=no",
                    "ForwardAgent=no",
                    "ForwardX11=no")
            .flatMap(option -> Stream.of("-o", option))
            .toList();

    /**
     * How long {@link #close} waits for the connections to end. This is longer than a host needs to release its lock.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    /**
     * The time limit for a survey and for a lock request. Neither normally takes this long, and without a limit one
     * hanging host would block the command for all others.
     */
    private static final Duration QUERY_TIMEOUT = Connection.START_TIMEOUT.plusMinutes(1);

    private final List<String> command;
    private final HostProgram program;
    private final Duration silenceLimit;
    private final Consumer<Map<String, String>> environment;
    private final Semaphore handshakes = new Semaphore(MAX_HANDSHAKES);
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /**
     * Opens no connection yet.
     *
     * @param command the program, and the options of the user. They override ours, because ssh uses the first value of each option
     * @param environment changes the variables with which the program runs
     */
    public Ssh(List<String> command, HostProgram program, Consumer<Map<String, String>> environment) {
        this(command, program, environment, Frame.SILENCE_LIMIT);
    }

    Ssh(List<String> command, HostProgram program, Consumer<Map<String, String>> environment, Duration silenceLimit) {
        this.silenceLimit = silenceLimit;
        this.command = List.copyOf(command);
        this.program = program;
        this.environment = environment;
    }

    /**
     * Begins a call. For a new connection, it first waits while too many others are logging in.
     *
     * @param release the one that the command installs; empty if it installs none
     */
    public CompletableFuture<Answer> start(String host, String release, Call call, Listener listener)
            throws IOException {
        Envelope request = new Envelope(release, call.request());
        PendingAnswer answer = new PendingAnswer(listener);
        Connection connection = connections.get(host);
        if (isClosed) {
            answer.error("the command has ended");
            answer.fail(Answer.NO_ANSWER);
            return answer.answer();
        }
        if (connection == null || !connection.offer(request, call.input(), answer)) {
            connection = connect(host, request, call.input(), answer);
        }
        if (call.request() instanceof HostQuery.Survey || call.request() instanceof HostQuery.TakeLock) {
            connection.abortUnless(answer.answer(), QUERY_TIMEOUT);
        }
        return answer.answer();
    }

    private Connection connect(String host, Envelope request, Call.Input input, PendingAnswer answer)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Stream.of(command, OPTIONS, List.of("--", host, REMOTE_COMMAND))
                .flatMap(List::stream)
                .toList());
        environment.accept(builder.environment());
        handshakes.acquireUninterruptibly();
        try {
            Connection connection = new Connection(builder.start(), program, silenceLimit, request, input, answer);
            var _ = connection.loggedIn().thenRun(handshakes::release);
            connections.put(host, connection);
            return connection;
        } catch (IOException e) {
            handshakes.release();
            throw e;
        }
    }

    /** Aborts the running calls, and closes the connections. */
    @Override
    public void close() {
        isClosed = true;
        CompletableFuture.allOf(
                        connections.values().stream().map(Connection::close).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        connections.values().forEach(connection -> connection.abort("the command has ended"));
    }
}
