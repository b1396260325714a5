// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.config.FileProblem;
import dev.muster.host.DaemonThreads;
import dev.muster.hosts.local.HeldResources;
import dev.muster.hosts.local.HostSystem;
import dev.muster.hosts.local.LocalHost;
import dev.muster.hosts.local.Reply;
import dev.muster.hosts.local.RequestFailure;
import dev.muster.hosts.local.TemporaryDirectories;
import dev.muster.hosts.wire.BoundedLineReader;
import dev.muster.hosts.wire.Frame;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The program that runs on a host: executes one request after the other, and exits when the connection ends. At that
 * point it releases its lock and ports at once, but completes a running change, so that a broken connection leaves no
 * change half done.
 */
public final class HostSession {
    /**
     * The word with which the program announces that it has started. It follows the connection's random marker in the
     * last line of plain text; after that line, the program sends only frames.
     */
    public static final String READY = "ready";

    private final HostSystem system;
    private final Inbox inbox;
    private final OutputStream out;
    private final HeldResources held = new HeldResources();
    private final Runner runner;

    /** The thread of a request that the end of the connection aborts. Guarded by {@link #held}. */
    private Optional<Thread> abortable = Optional.empty();

    /** Runs a request. A test can answer in place of the host. */
    @FunctionalInterface
    public interface Runner {
        void run(HostRequest request, RequestContext context) throws IOException;
    }

    public HostSession(HostSystem system, InputStream in, OutputStream out, Duration silenceLimit, Runner runner) {
        this.system = system;
        this.inbox = new Inbox(in, silenceLimit);
        this.out = out;
        this.runner = runner;
    }

    /** Takes the marker of the start script as its only argument. */
    public static void main(String[] arguments) throws IOException {
        HostSystem system = HostSystem.real();
        TemporaryDirectories.deleteUnused(system);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> TemporaryDirectories.deleteUnused(system)));
        new HostSession(
                        system,
                        System.in,
                        new FileOutputStream(FileDescriptor.out),
                        Frame.SILENCE_LIMIT,
                        HostRequest::run)
                .serve(arguments[0]);
    }

    /** Returns when the connection has ended. */
    public void serve(String marker) throws IOException {
        CompletableFuture<Void> released = inbox.ended().thenRun(this::connectionEnded);
        out.write(("\n" + marker + " " + READY + "\n").getBytes(StandardCharsets.UTF_8));
        ScheduledExecutorService heartbeats =
                Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("heartbeat"));
        long interval = Frame.HEARTBEAT_INTERVAL.toMillis();
        var _ = heartbeats.scheduleWithFixedDelay(
                () -> send(Frame.of(Frame.Type.HEARTBEAT)), interval, interval, TimeUnit.MILLISECONDS);
        try {
            while (true) {
                Envelope envelope = Envelope.of(inbox.next());
                RequestInput input = new RequestInput(inbox);
                int code = run(envelope, input);
                input.skipRest();
                send(Frame.done(code));
            }
        } catch (EOFException | InterruptedIOException ended) {
            released.join();
        } finally {
            heartbeats.shutdown();
        }
    }

    private void connectionEnded() {
        synchronized (held) {
            abortable.ifPresent(Thread::interrupt);
        }
        try {
            held.close();
        } catch (IOException e) {
            // The end of this process releases the rest.
        }
    }

    private int run(Envelope envelope, RequestInput input) throws EOFException {
        HostRequest request = envelope.request();
        synchronized (held) {
            // Starts no request after the connection has ended: nobody would learn its outcome, and the deployment lock
            // has been released.
            if (inbox.ended().isDone()) {
                throw new EOFException();
            }
            abortable = request.outlastsConnection() ? Optional.empty() : Optional.of(Thread.currentThread());
        }
        Reply reply = new FramedReply();
        try {
            runner.run(request, new RequestContext(new LocalHost(system, envelope.release(), reply), held, input));
            return 0;
        } catch (RequestFailure e) {
            String.valueOf(e.getMessage()).lines().forEach(reply::error);
            return e.code();
        } catch (IOException e) {
            reply.error(FileProblem.text(e));
            return 1;
        } catch (RuntimeException e) {
            reply.error(e.toString());
            return 1;
        } finally {
            synchronized (held) {
                abortable = Optional.empty();
                var _ = Thread.interrupted();
            }
        }
    }

    /**
     * Sends a frame. A write failure only marks the connection as ended, because a running change has to continue
     * without it.
     */
    private synchronized void send(Frame frame) {
        try {
            if (!inbox.ended().isDone()) {
                frame.writeTo(out);
            }
        } catch (IOException e) {
            inbox.ended().complete(null);
        }
    }

    private final class FramedReply implements Reply {
        @Override
        public void output(String line) {
            sendLines(Frame.Type.OUTPUT, line);
        }

        @Override
        public void error(String line) {
            sendLines(Frame.Type.ERROR, line);
        }

        private void sendLines(Frame.Type type, String text) {
            BoundedLineReader.read(
                    new ByteArrayInputStream((text + "\n").getBytes(StandardCharsets.UTF_8)),
                    line -> send(Frame.of(type, line)));
        }
    }
}
