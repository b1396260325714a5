// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.Subscription;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Listeners;
import dev.muster.client.internal.loop.PendingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.registration.DesiredInstance.Content;
import dev.muster.client.internal.registration.DesiredInstance.PendingUpdate;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.HistoryId;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.client.internal.session.SessionListener;
import dev.muster.v1.ReplacedInstance;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registration that the client repeats whenever it is lost. Its state is confined to the event loop; other threads
 * read volatile copies.
 *
 * <p>{@link DesiredInstance} has the instance with its updates. After a temporary refusal the registration retries with
 * backoff. After {@link Reason#FENCED} it stops permanently, because the newer process has priority.
 *
 * <p>A repeated registration sends its previous incarnation ({@code supersedes}) only to the cluster and epoch that assigned it. After
 * a restore, old incarnations are meaningless and the instance registers as a new one. A {@link IncarnationClaim} that another process stored can
 * provide the initial incarnation.
 */
final class MaintainedRegistration implements Registration, SessionListener, Resumable {
    private static final Logger LOG = LoggerFactory.getLogger(MaintainedRegistration.class);

    /** The retry delay after a refusal that only an operator can resolve, such as a missing permission. */
    static final Duration PERMISSION_PAUSE = Duration.ofSeconds(5);

    /**
     * How long a drain waits for the answer to its final deregistration. The wait is short, because the application's server still has
     * to stop within its shutdown grace period.
     */
    static final Duration DRAIN_END_WAIT = Duration.ofSeconds(2);

    private final InstanceKey key;
    private final long createdNanos;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Supplier<ClientSession> session;
    private final ClientOptions options;
    private final Backoff backoff;
    private final Consumer<MaintainedRegistration> onEnd;
    private final Listeners<State> listeners;

    private final CompletableFuture<Registration> acceptance = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final DesiredInstance desired;
    private boolean wasAccepted;
    /** Whether the registry may still hold an earlier registration: one from a refused session, or with values that were since replaced. */
    private boolean isLeftBehind;
    /**
     * Whether a node has reported, since the last registration attempt began, that somebody else deregistered the instance. That report
     * can arrive before the answer to the attempt.
     */
    private boolean isRemoved;

    /** Whether a registration that was sent before a restart of the client may have been executed. */
    private boolean hasLostAnswer;

    private int attempt;
    private @Nullable PendingWrite pendingRegistration;
    private EventLoop.Timer retryTimer = EventLoop.Timer.NONE;

    private volatile State state = State.REGISTERING;
    private volatile IncarnationClaim claim;
    private volatile @Nullable MusterException problem;

    MaintainedRegistration(
            Change.Register change,
            IncarnationClaim claim,
            RestartingLoop loop,
            BlockingCalls blocking,
            Supplier<ClientSession> session,
            ClientOptions options,
            Backoff backoff,
            Executor callbacks,
            Consumer<MaintainedRegistration> onEnd) {
        this.key = change.key();
        this.createdNanos = loop.nanoTime();
        this.desired = new DesiredInstance(change.instance());
        this.claim = claim;
        this.loop = loop;
        this.blocking = blocking;
        this.session = session;
        this.options = options;
        this.backoff = backoff;
        this.onEnd = onEnd;
        this.listeners = new Listeners<>(loop::submit, callbacks);
    }

    /** Starts to register. Called on the event loop. */
    void start() {
        if (!state.isFinal()) {
            loop.add(this);
            session.get().addListener(this);
        }
        // Check again: if the session is closed, addListener has just ended this registration.
        if (!state.isFinal()) {
            register();
        }
    }

    /** Like {@link #start}. Withdraws the registration if {@link #acceptance} fails, which it does after the request timeout. */
    void startWithTimeout() {
        Duration remaining = options.requestTimeout().minusNanos(loop.nanoTime() - createdNanos);
        EventLoop.Timer timer = loop.scheduleAcrossRestarts(remaining, () -> {
            if (!acceptance.isDone()) {
                acceptance.completeExceptionally(timeoutException());
            }
        });
        var unused = acceptance.whenComplete((accepted, failure) -> loop.execute(timer::cancel));
        start();
        closeIfWithdrawn();
    }

    private void closeIfWithdrawn() {
        loop.whenDone(acceptance, (accepted, failure) -> {
            if (failure != null) {
                loop.execute(this::closeAsync);
            }
        });
    }

    /** Returns whether the registration has ended, or is about to be withdrawn. Thread-safe. */
    boolean isOver() {
        return state.isFinal() || acceptance.isCompletedExceptionally();
    }

    @Override
    public void resume(MusterException cause) {
        ClientSession current = session.get();
        attempt++;
        hasLostAnswer = isRegistrationSent() && current.exists();
        isLeftBehind |= claim.incarnation() != 0 && claim.history().equals(current.history()) && !isRegistered();
        pendingRegistration = null;
        listeners.resume(state);
        if (state.isFinal()) {
            resumeEnding(cause);
            return;
        }
        problem = cause;
        current.addListener(this);
        current.resume(cause);
        closeIfWithdrawn();
        setState(current.exists() ? state : State.REGISTERING);
        sendRegistration();
    }

    /**
     * Continues closing after a restart by repeating the deregistration. If the incarnation is unknown, it registers again first,
     * because only that answer reveals it.
     */
    private void resumeEnding(MusterException cause) {
        acceptance.completeExceptionally(cause);
        if (state != State.CLOSED || !session.get().exists()) {
            end();
            return;
        }
        session.get().addListener(this);
        if (hasLostAnswer) {
            sendRegistration();
        } else {
            endUnregistered();
        }
    }

    /** Completes with this registration when the registry first accepts it, or fails if it never will. */
    CompletableFuture<Registration> acceptance() {
        return acceptance;
    }

    @Override
    public ServiceInstance instance() {
        return desired.value();
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public long incarnation() {
        return claim.incarnation();
    }

    @Override
    public String claim() {
        return claim.toString();
    }

    @Override
    public Optional<MusterException> problem() {
        Optional<MusterException> known = Optional.ofNullable(problem);
        return state.isFinal()
                ? known
                : loop.problem().or(() -> known).or(() -> session.get().overdue(createdNanos));
    }

    @Override
    public void update(InstanceUpdate update) {
        blocking.await(updateAsync(update));
    }

    @Override
    public CompletableFuture<Void> updateAsync(InstanceUpdate update) {
        Objects.requireNonNull(update, "update");
        if (update.weight().isPresent() && update.weight().getAsInt() == 0) {
            throw new IllegalArgumentException("weight of " + key
                    + ": 0 (expected: 1 to 65535, since it may have to be registered again; set its status to"
                    + " DRAINING instead)");
        }
        PendingUpdate pending = new PendingUpdate(update, new CompletableFuture<>());
        return loop.call(PendingCalls.Kind.WRITE, () -> {
            loop.submit(() -> addUpdate(pending));
            return pending.applied();
        });
    }

    @Override
    public void replace(ServiceInstance instance) {
        Change.Register change =
                Change.register(instance.namespace().isEmpty() ? instance.namespace(options.namespace()) : instance);
        if (!change.key().equals(key)) {
            throw new IllegalArgumentException("instance: " + change.key() + " (expected: " + key + ")");
        }
        loop.submit(() -> {
            if (!state.isFinal()) {
                isLeftBehind |= isRegistered();
                desired.replace(change.instance());
                problem = null;
                register();
            }
        });
    }

    @Override
    public Subscription onState(Consumer<State> listener) {
        return listeners.add(listener, () -> state);
    }

    @Override
    public void drain(Duration notice) {
        blocking.awaitClosed(drainAsync(notice), notice);
    }

    @Override
    public CompletableFuture<Void> drainAsync(Duration notice) {
        Objects.requireNonNull(notice, "notice");
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.submit(() -> {
            if (state == State.REGISTERED) {
                addUpdate(new PendingUpdate(
                        InstanceUpdate.none().status(InstanceStatus.DRAINING), new CompletableFuture<>()));
                loop.scheduleAcrossRestarts(notice, () -> close(closed, DRAIN_END_WAIT));
                loop.whenDone(ended, (nothing, failure) -> closed.complete(null));
            } else {
                close(closed, DRAIN_END_WAIT);
            }
        });
        return closed;
    }

    @Override
    public void close() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.submit(() -> close(closed, options.requestTimeout()));
        blocking.awaitClosed(closed);
    }

    /**
     * Closes the registration. Completes the future when the instance is deregistered, after the timeout, or at once if the session
     * has no stream.
     */
    private void close(CompletableFuture<Void> closed, Duration maxWait) {
        closeAsync();
        CompletableFuture<Void> done = session.get().isOpen() ? ended : CompletableFuture.completedFuture(null);
        var unused = done.thenRun(() -> closed.complete(null));
        loop.scheduleAcrossRestarts(
                RoutingTimeouts.shorter(maxWait, options.requestTimeout()), () -> closed.complete(null));
    }

    // ---- registration -----------------------------------------------------------------------------------------------

    @Override
    public void sessionLost() {
        isLeftBehind = false;
        hasLostAnswer = false;
        if (state == State.CLOSED) {
            // The instance was removed together with the session.
            end();
        } else if (!state.isFinal()) {
            register();
        }
    }

    /**
     * Reports the refusal as this registration's problem. The session's lease can no longer be renewed, so a registered instance is
     * queued to be registered again when the registry accepts the session.
     */
    @Override
    public void sessionRefused(MusterException refusal) {
        if (!state.isFinal()) {
            problem = refusal;
            if (isRegistered()) {
                LOG.warn("{} is no longer registered; retrying: {}", key, refusal.getMessage());
                isLeftBehind = true;
                register();
            }
        }
    }

    @Override
    public boolean isRegistered() {
        return state == State.REGISTERED;
    }

    @Override
    public void instanceReplaced(ReplacedInstance instance) {
        if (instance.getIncarnation() == claim.incarnation()) {
            verifyNotReplaced();
        }
    }

    @Override
    public void instanceRemoved(dev.muster.v1.InstanceKey instance) {
        if (key.equals(InstanceMapper.key(instance))) {
            isRemoved = true;
            registerIfRemoved();
        }
    }

    private void registerIfRemoved() {
        if (isRemoved && isRegistered()) {
            LOG.warn("{} was deregistered by somebody else while this process runs; registering it again", key);
            register();
        }
    }

    /**
     * Repeats the current registration. The registry answers without a change, or refuses with FENCED if a newer
     * process is registered.
     */
    @Override
    public void verifyNotReplaced() {
        if (isRegistered()) {
            sendRegistration();
        }
    }

    private void register() {
        setState(State.REGISTERING);
        sendRegistration();
    }

    private void sendRegistration() {
        retryTimer.cancel();
        isRemoved = false;
        int thisAttempt = ++attempt;
        cancelUnsentRegistration();
        AtomicReference<Content> sent = new AtomicReference<>(desired.content());
        PendingWrite write = session.get().submit(PendingWrite.withoutDeadline(history -> {
            // Take the content when the request is encoded, so that it includes all updates until then.
            sent.set(desired.content());
            return registration(desired.value(), history);
        }));
        pendingRegistration = write;
        loop.whenDone(write.answer(), (result, failure) -> {
            if (thisAttempt == attempt) {
                if (result != null) {
                    claim = new IncarnationClaim(
                            session.get().history(), result.getRegister().getIncarnation());
                }
                pendingRegistration = null;
                hasLostAnswer = false;
                registrationAnswered(Objects.requireNonNull(sent.get()), result, failure);
            }
        });
    }

    private Request.Builder registration(ServiceInstance instance, HistoryId history) {
        long supersedes = history.equals(claim.history()) ? claim.incarnation() : 0;
        return Request.newBuilder()
                .setRegister(MessageMapper.register(new Change.Register(instance, supersedes), options.namespace()));
    }

    private void registrationAnswered(Content sent, @Nullable Result result, @Nullable Throwable failure) {
        if (result != null) {
            registrationAccepted(sent);
        } else if (state == State.CLOSED) {
            endUnregistered();
        } else if (failure instanceof MusterException refusal) {
            registrationRefused(sent, refusal);
        }
    }

    private void registrationAccepted(Content sent) {
        isLeftBehind = false;
        if (state == State.CLOSED) {
            deregister();
            return;
        }
        desired.accepted(sent);
        wasAccepted = true;
        problem = null;
        backoff.reset();
        setState(State.REGISTERED);
        LOG.info("{} is registered as incarnation {}", key, claim.incarnation());
        sent.updates().forEach(update -> update.applied().complete(null));
        acceptance.complete(this);
        desired.updates().forEach(this::sendUpdate);
        registerIfRemoved();
    }

    private void registrationRefused(Content sent, MusterException refusal) {
        MusterException previous = problem;
        problem = refusal;
        boolean permanent = refusal.reason() == Reason.INVALID
                || refusal.reason() == Reason.UNSUPPORTED
                || refusal.reason() == Reason.PERMISSION_DENIED;
        if (refusal.reason() == Reason.FENCED) {
            terminate(State.FENCED, refusal);
        } else if (permanent && !wasAccepted) {
            terminate(State.REFUSED, refusal);
        } else if (permanent && !sent.updates().isEmpty()) {
            sent.updates().forEach(update -> desired.discard(update, refusal));
            register();
        } else {
            if (previous == null || previous.reason() != refusal.reason()) {
                LOG.warn("{} is not registered; retrying: {}", key, refusal.getMessage());
            }
            Duration pause = backoff.next();
            retryTimer = loop.schedule(permanent ? PERMISSION_PAUSE : pause, this::register);
        }
    }

    // ---- updates ----------------------------------------------------------------------------------------------------

    private void addUpdate(PendingUpdate pending) {
        if (state.isFinal()) {
            pending.applied()
                    .completeExceptionally(new MusterException(
                            Reason.INVALID, Fate.NOT_APPLIED, "update of " + key + ": its registration is " + state));
            return;
        }
        desired.add(pending);
        EventLoop.Timer timer = loop.schedule(
                options.requestTimeout(),
                () -> pending.applied()
                        .completeExceptionally(
                                ErrorMapper.unknownOutcome("no answer to the update of " + key + " within "
                                        + options.requestTimeout().toMillis()
                                        + " ms; the client keeps it and sends it again if necessary")));
        loop.whenDone(pending.applied(), (nothing, failure) -> timer.cancel());
        if (state == State.REGISTERED) {
            sendUpdate(pending);
        }
    }

    private void sendUpdate(PendingUpdate pending) {
        int thisAttempt = attempt;
        Change.Update update = new Change.Update(key, pending.update(), claim.incarnation(), 0);
        loop.whenDone(write(update), (result, failure) -> {
            if (thisAttempt == attempt && !state.isFinal()) {
                updateAnswered(pending, failure);
            }
        });
    }

    private void updateAnswered(PendingUpdate pending, @Nullable Throwable failure) {
        if (failure == null) {
            desired.applied(pending);
        } else if (failure instanceof MusterException refusal) {
            switch (refusal.reason()) {
                case FENCED -> terminate(State.FENCED, refusal);
                case NOT_FOUND, CONFLICT, LEASE_UNKNOWN -> register();
                default -> desired.discard(pending, refusal);
            }
        }
    }

    // ---- closing ----------------------------------------------------------------------------------------------------

    /** Stops, and deregisters the instance if it is registered. Called on the event loop, possibly more than once. */
    void closeAsync() {
        if (!state.isFinal()) {
            boolean registered = state == State.REGISTERED;
            setFinalState(State.CLOSED, ErrorMapper.unknownOutcome("the registration of " + key + " was closed"));
            if (registered) {
                deregister();
            } else if (!isRegistrationSent()) {
                // Ignore the result of the cancelled registration.
                attempt++;
                cancelUnsentRegistration();
                endUnregistered();
            }
        }
    }

    /** Stops. The end of the session deregisters the instance. Called on the event loop, possibly more than once. */
    @Override
    public void clientClosed() {
        if (!state.isFinal()) {
            setFinalState(State.CLOSED, ErrorMapper.unknownOutcome("the client of " + key + " was closed"));
            end();
        }
    }

    /** Returns why the registration was not accepted in time. */
    private MusterException timeoutException() {
        MusterException last = problem;
        String detail =
                key + " was not accepted within " + options.requestTimeout().toMillis() + " ms"
                        + (last == null ? session.get().lastErrorSuffix() : "; last refusal: " + last.detail());
        if (isRegistrationSent()) {
            return ErrorMapper.unknownOutcome(detail);
        }
        boolean full = last != null && last.reason() == Reason.LIMIT;
        return new MusterException(full ? Reason.LIMIT : Reason.UNAVAILABLE, Fate.NOT_APPLIED, detail);
    }

    private boolean isRegistrationSent() {
        PendingWrite write = pendingRegistration;
        return hasLostAnswer || (write != null && write.sendCount() > 0);
    }

    private void cancelUnsentRegistration() {
        PendingWrite write = pendingRegistration;
        if (write != null && write.sendCount() == 0) {
            write.answer().cancel(false);
        }
    }

    /** Ends a registration whose last attempt was not accepted. Deregisters first if an earlier one may still be in the registry. */
    private void endUnregistered() {
        if (isLeftBehind) {
            deregister();
        } else {
            end();
        }
    }

    private void deregister() {
        attempt++;
        cancelUnsentRegistration();
        pendingRegistration = null;
        hasLostAnswer = false;
        Change.Deregister change = new Change.Deregister(key, claim.incarnation());
        loop.whenDone(write(change), (result, failure) -> end());
    }

    private CompletableFuture<Result> write(Change change) {
        return session.get()
                .submit(PendingWrite.withoutDeadline(history -> MessageMapper.request(change, options.namespace())))
                .answer();
    }

    private void terminate(State last, MusterException cause) {
        LOG.warn("{} is {}, and this registration has ended: {}", key, last, cause.getMessage());
        setFinalState(last, cause);
        end();
    }

    private void setFinalState(State last, MusterException cause) {
        retryTimer.cancel();
        setState(last);
        desired.end(cause);
        acceptance.completeExceptionally(cause);
    }

    private void end() {
        attempt++;
        cancelUnsentRegistration();
        session.get().removeListener(this);
        ended.complete(null);
        onEnd.accept(this);
        loop.remove(this);
    }

    private void setState(State next) {
        if (state != next) {
            state = next;
            listeners.publish(next);
        }
    }
}
