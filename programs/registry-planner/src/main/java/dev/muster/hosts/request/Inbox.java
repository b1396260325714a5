// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.host.DaemonThreads;
import dev.muster.host.Deadline;
import dev.muster.hosts.wire.Frame;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The frames from the operator's machine. Its own threads read them, so that it notices the end of the connection during a request. Thread-safe. */
final class Inbox {
    /**
     * The maximum number of queued frames. It bounds the memory for input that arrives faster than the disk can store
     * it.
     */
    private static final int MAX_FRAMES = 64;

    private static final Duration POLL = Duration.ofMillis(200);

    /** An empty element follows the last frame. */
    private final BlockingQueue<Optional<Frame>> frames = new LinkedBlockingQueue<>();

    private final Semaphore room = new Semaphore(MAX_FRAMES);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** The deadline for the next frame. It is set only while this side is waiting for one. */
    private volatile Optional<Deadline> silence = Optional.empty();

    /** Begins to read. The connection also counts as ended after this time without a frame. */
    Inbox(InputStream in, Duration silenceLimit) {
        var _ = ended.thenRun(() -> frames.add(Optional.empty()));
        ThreadFactory threads = DaemonThreads.named("inbox");
        threads.newThread(() -> read(new DataInputStream(in), silenceLimit)).start();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threads);
        var unusedWatch = timer.scheduleWithFixedDelay(
                this::endAfterSilence, POLL.toMillis(), POLL.toMillis(), TimeUnit.MILLISECONDS);
        var unusedEnd = ended.thenRun(timer::shutdown);
    }

    private void read(DataInputStream in, Duration silenceLimit) {
        try {
            while (!ended.isDone()) {
                silence = Optional.of(Deadline.after(silenceLimit, System::nanoTime));
                Frame frame = Frame.read(in, Frame.MAX_REQUEST_BYTES);
                silence = Optional.empty();
                if (frame.type() != Frame.Type.HEARTBEAT) {
                    room.acquireUninterruptibly();
                    frames.add(Optional.of(frame));
                }
            }
        } catch (IOException e) {
            // ssh has ended.
        } finally {
            ended.complete(null);
        }
    }

    private void endAfterSilence() {
        if (silence.filter(Deadline::isExpired).isPresent()) {
            ended.complete(null);
        }
    }

    /** Completes when the connection has ended. Frames may still wait. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /**
     * Waits for the next frame.
     *
     * @throws EOFException if the connection has ended before it
     */
    Frame next() throws IOException {
        try {
            Optional<Frame> frame = frames.take();
            if (frame.isEmpty()) {
                frames.add(frame);
                throw new EOFException("the connection has ended");
            }
            room.release();
            return frame.get();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }
}
