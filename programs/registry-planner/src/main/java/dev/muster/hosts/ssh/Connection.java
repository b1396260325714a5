// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import dev.muster.host.DaemonThreads;
import dev.muster.hosts.local.Prerequisite;
import dev.muster.hosts.request.Envelope;
import dev.muster.hosts.request.HostSession;
import dev.muster.hosts.wire.BoundedLineReader;
import dev.muster.hosts.wire.Frame;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * One process of ssh, and the program at its other end. It carries one call at a time. Thread-safe.
 *
 * <p>The start script puts a random marker before its lines. All other output before the program is ready comes from the login. After
 * that, anything but a frame ends the connection.
 */
final class Connection {
    /** The longest time for the login and the start of the program. */
    static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private static final int MAX_LOGIN_CHARS = 1024 * 1024;
    private static final int DATA_BYTES = 64 * 1024;
    /**
     * How long to wait for the rest of standard error after ssh has ended. The process for a jump host can keep that
     * stream open.
     */
    private static final Duration ERROR_GRACE = Duration.ofMillis(200);

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private final Process process;
    private final HostProgram program;
    private final String marker = "muster-" + UUID.randomUUID();
    private final OutputStream out;
    private final SilenceTimer silence;
    private final LoginErrors errorLines =
            new LoginErrors(marker, line -> pending().error(line));
    /** Does all writing, in order, so that no caller waits for a slow host. */
    private final ScheduledExecutorService writer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("ssh"));

    private final CompletableFuture<Void> loggedIn = new CompletableFuture<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    // Only the thread that reads the output uses these.
    private final Deque<String> greeting = new ArrayDeque<>();
    private final Set<String> lacking = new LinkedHashSet<>();
    private boolean hasBegun;
    private boolean hasSentProgram;

    /** The running call, or else the last one. Guarded by this object. */
    private PendingAnswer pending;
    /** Guarded by this object. */
    private boolean hasEnded;
    /** Why this side has ended the connection. Guarded by this object. */
    private Optional<String> objection = Optional.empty();

    /** Starts the program through this process, and then sends the first call. */
    Connection(
            Process process,
            HostProgram program,
            Duration silenceLimit,
            Envelope request,
            Call.Input input,
            PendingAnswer answer) {
        this.process = process;
        this.program = program;
        this.out = process.getOutputStream();
        this.pending = answer;
        this.silence = new SilenceTimer(
                silenceLimit, () -> abort("its program has sent nothing for " + silenceLimit.toSeconds() + " s"));
        write(() -> program.writeScript(out, marker));
        var _ = ready.thenRun(() -> {
            long interval = Frame.HEARTBEAT_INTERVAL.toMillis();
            var unusedBeats = writer.scheduleWithFixedDelay(
                    () -> attempt(() -> Frame.of(Frame.Type.HEARTBEAT).writeTo(out)),
                    interval,
                    interval,
                    TimeUnit.MILLISECONDS);
            write(() -> send(request, input, answer));
        });
        abortUnless(ready, START_TIMEOUT);
        Thread errors = background(() -> BoundedLineReader.read(process.getErrorStream(), errorLines::accept));
        var unusedReader = background(() -> read(errors));
    }

    /** Sends a further call after the last one has ended. Returns false if the connection has ended, so that the host does not get it. */
    synchronized boolean offer(Envelope request, Call.Input input, PendingAnswer answer) {
        if (hasEnded || objection.isPresent()) {
            return false;
        }
        if (!pending.answer().isDone()) {
            throw new IllegalStateException("a call to this host is still running");
        }
        pending = answer;
        write(() -> send(request, input, answer));
        return true;
    }

    /** Completes when ssh has authenticated, or has ended. */
    CompletableFuture<Void> loggedIn() {
        return loggedIn;
    }

    /** Ends the connection if something has not happened in time. */
    void abortUnless(CompletableFuture<?> event, Duration limit) {
        var _ = event.thenApply(result -> true)
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(hasHappened -> {
                    if (!hasHappened) {
                        abort("no answer within " + limit.toSeconds() + " s");
                    }
                });
    }

    /** Ends ssh. The program on the host then reads the end of its input. */
    void abort(String reason) {
        synchronized (this) {
            objection = objection.or(() -> Optional.of(reason));
        }
        // Also ends the descendants, because a program that ssh (or a wrapper script in its place) has started would
        // keep the streams open.
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.toHandle().destroy();
            // ssh restores the terminal on SIGTERM, but a stopped process ends only on SIGKILL.
            CompletableFuture.delayedExecutor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(process.toHandle()::destroyForcibly);
        }
    }

    /** Lets the program on the host release what it holds, and end. Aborts a running call. The result completes when ssh has ended. */
    CompletableFuture<?> close() {
        if (pending().answer().isDone()) {
            write(out::close);
        } else {
            abort("the command has ended");
        }
        return process.onExit();
    }

    private synchronized PendingAnswer pending() {
        return pending;
    }

    // ---- writing ----------------------------------------------------------------------------------------------------

    @FunctionalInterface
    private interface Writing {
        void run() throws IOException;
    }

    private synchronized void write(Writing writing) {
        if (!hasEnded) {
            writer.execute(() -> attempt(writing));
        }
    }

    private static void attempt(Writing writing) {
        try {
            writing.run();
        } catch (IOException e) {
            // ssh has ended, and the reader reports why.
        }
    }

    private void send(Envelope request, Call.Input input, PendingAnswer answer) throws IOException {
        request.toFrame().writeTo(out);
        OutputStream data = new BufferedOutputStream(new DataFrames(), DATA_BYTES);
        try {
            input.writeTo(data);
            data.flush();
            Frame.of(Frame.Type.END).writeTo(out);
        } catch (RuntimeException unreadable) {
            answer.error(String.valueOf(unreadable.getMessage()));
            Frame.of(Frame.Type.BROKEN_END).writeTo(out);
        }
    }

    private final class DataFrames extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int sent = 0; sent < length; sent += DATA_BYTES) {
                Frame.data(bytes, offset + sent, Math.min(DATA_BYTES, length - sent))
                        .writeTo(out);
            }
        }
    }

    // ---- reading ----------------------------------------------------------------------------------------------------

    private void read(Thread errors) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(process.getInputStream()))) {
            awaitProgram(in);
            silence.start();
            while (true) {
                silence.waiting();
                Frame frame = Frame.read(in, Frame.MAX_LINE_BYTES);
                silence.received();
                if (frame.type() != Frame.Type.HEARTBEAT) {
                    received(frame);
                }
            }
        } catch (ProtocolException e) {
            abort("its answer is invalid: " + e.getMessage());
        } catch (IOException e) {
            // ssh has ended.
        } finally {
            silence.stop();
            end(errors);
        }
    }

    private void awaitProgram(InputStream in) throws IOException {
        for (long chars = 0; !ready.isDone(); ) {
            String line = BoundedLineReader.next(in).orElseThrow(EOFException::new);
            chars += line.length() + 1;
            if (chars > MAX_LOGIN_CHARS) {
                throw new ProtocolException("the login prints more than " + MAX_LOGIN_CHARS + " characters");
            }
            if (line.startsWith(marker + " ")) {
                told(line.substring(marker.length() + 1));
            } else if (!line.isBlank()) {
                greeting.add(line);
                if (greeting.size() > PendingAnswer.ERROR_LINES) {
                    greeting.remove();
                }
            }
        }
    }

    /** Handles a line of the start script. */
    private void told(String words) {
        if (!hasBegun) {
            hasBegun = true;
            greeting.clear();
            loggedIn.complete(null);
        }
        if (words.equals("send") && !hasSentProgram) {
            hasSentProgram = true;
            write(() -> program.writeArchive(out));
        } else if (words.matches("lacks [a-z]{1,16}")) {
            lacking.add(words.substring(words.indexOf(' ') + 1));
        } else if (words.equals(HostSession.READY)) {
            ready.complete(null);
        }
    }

    private void received(Frame frame) throws ProtocolException {
        PendingAnswer answer = pending();
        if (answer.answer().isDone()) {
            throw new ProtocolException("a frame without a request");
        }
        switch (frame.type()) {
            case OUTPUT -> answer.output(lineOf(frame));
            case ERROR -> answer.error(lineOf(frame));
            case DONE -> answer.done(frame.code());
            default -> throw new ProtocolException("a frame of the type " + frame.type());
        }
    }

    /** Returns the text of a frame. Rejects several lines, because only the first would be printed with the name of its host. */
    private static String lineOf(Frame frame) throws ProtocolException {
        String text = frame.text();
        if (text.contains("\n")) {
            throw new ProtocolException("a frame with several lines");
        }
        return text;
    }

    private void end(Thread errors) {
        boolean hasLostConnection = true;
        try {
            hasLostConnection = !process.waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    || process.exitValue() == Answer.NO_ANSWER;
            errors.join(ERROR_GRACE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.toHandle().destroyForcibly();
        errorLines.flush();
        synchronized (this) {
            hasEnded = true;
            writer.shutdownNow();
            if (!pending.answer().isDone()) {
                failPending(hasLostConnection);
            }
        }
        loggedIn.complete(null);
    }

    private synchronized void failPending(boolean hasLostConnection) {
        boolean hasFailedToStart = !ready.isDone() && !hasLostConnection && objection.isEmpty();
        if (hasFailedToStart) {
            // Shows what the login has printed: some machine images answer a login as root only with a message that
            // names the user to log in as.
            greeting.forEach(pending::error);
            if (!hasBegun) {
                pending.error("the login has ended without running the command (expected: bash, as root or with sudo)");
            } else if (!lacking.isEmpty()) {
                pending.error(Prerequisite.problem(List.copyOf(lacking)));
            }
        } else if (ready.isDone() && objection.isEmpty()) {
            pending.error("the connection has ended before the answer");
        }
        objection.ifPresent(pending::error);
        pending.fail(hasFailedToStart && hasBegun ? Answer.UNFIT : Answer.NO_ANSWER);
    }

    private static Thread background(Runnable work) {
        Thread thread = DaemonThreads.named("ssh").newThread(work);
        thread.start();
        return thread;
    }
}
