// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.apply.CommandResult;
import dev.muster.encoded.v1.EncodedClientFrame;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.AccessDryRun;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.service.LeaseService;
import dev.muster.server.rpc.service.UnaryCallCompleter;
import dev.muster.server.rpc.session.SessionOpening.Opened;
import dev.muster.server.rpc.session.SessionService.Dependencies;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.CloseSessionRequest;
import dev.muster.v1.Error;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Member;
import dev.muster.v1.Reason;
import dev.muster.v1.ReplacedInstance;
import dev.muster.v1.Request;
import dev.muster.v1.ServerHello;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One stream of a session. It accepts pipelined requests and replies in the order in which results are available. Writes
 * enter the log in the order of their frames.
 *
 * <p>The number of requests in flight is bounded: beyond {@link #MAX_IN_FLIGHT} the stream accepts no frame until replies
 * have been sent, and the answer to a read is created only when it can be sent. A client that does not read therefore uses
 * a bounded amount of memory, which counts in its {@link FrameMemory}.
 *
 * <p>gRPC delivers one frame at a time. All other methods are thread-safe.
 */
public final class SessionHandler implements StreamObserver<ByteString> {
    /** The maximum number of requests without a sent reply. The last accepted frame may exceed it. Also the maximum of unsent notices. */
    public static final int MAX_IN_FLIGHT = 8_192;

    /** The rate limit pauses between two frames for at most the session's time to live divided by this number. */
    private static final int LEASE_SHARE = 10;

    private static final Error UNREAD_NOTICES = Error.newBuilder()
            .setReason(Reason.REASON_UNAVAILABLE)
            .setMessage("the client has not read " + MAX_IN_FLIGHT + " notices; resume the session on a new stream")
            .build();

    private static final Error UNREAD_REPLIES = Error.newBuilder()
            .setReason(Reason.REASON_UNAVAILABLE)
            .setMessage("the node has discarded the replies of this stream to free their memory; resume the session on"
                    + " a new stream, and read its replies")
            .build();

    private static final OneofDescriptor CALL =
            Request.getDescriptor().getOneofs().get(0);

    /** Keeps the open streams of the node. */
    interface Owner {
        /** From now on the stream receives the notices about the instances of the session. */
        void subscribe(long session, SessionHandler stream);

        /** The stream has ended; {@code session} is 0 if it never subscribed to one. */
        void closed(long session, SessionHandler stream);
    }

    /** A command, and the correlation of the request that it executes. */
    private record Write(long correlation, Command command) {}

    private final Dependencies dependencies;
    private final Caller caller;
    private final ServerCallStreamObserver<EncodedServerFrame> client;
    private final Owner owner;
    private final ReplyStream replies;
    private final FrameMemory memory;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger unsentNotices = new AtomicInteger();
    private final AtomicBoolean wantsFrame = new AtomicBoolean();

    /** Notices wait for the hello: only then is the caller known to own the session. */
    private final CompletableFuture<Void> helloSent = new CompletableFuture<>();

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile long subscribedSession;
    private boolean greeted;
    private volatile @Nullable Opened session;
    private long ackBelow;
    private List<Peer> reportedMembers = List.of();

    SessionHandler(
            Dependencies dependencies,
            Caller caller,
            ServerCallStreamObserver<EncodedServerFrame> client,
            Owner owner) {
        this.dependencies = dependencies;
        this.caller = caller;
        this.client = client;
        this.owner = owner;
        this.memory = new FrameMemory(
                dependencies.reads().budget(),
                () -> dependencies.platform().executor().execute(this::evict));
        this.replies = new ReplyStream(
                client,
                dependencies.platform().connectionThread(),
                this::onSent,
                error -> dependencies.denials().add(source(), error));
    }

    /**
     * Describes the caller for the reports of denied requests. Includes the session id, so that the event log tells why
     * that session ended.
     */
    private String source() {
        Opened opened = session;
        return caller.address()
                + (opened == null ? "" : ", session " + opened.hello().getSession());
    }

    void start() {
        client.disableAutoRequest();
        client.setOnReadyHandler(replies::wake);
        client.setOnCancelHandler(this::close);
        client.setOnCloseHandler(this::close);
        client.request(1);
    }

    /** Ends the stream with the address of the new leader, if it is known. */
    void leadershipLost() {
        Leadership now = dependencies.replica().leadership();
        end(
                ReplicaException.notLeader(dependencies.replica().node(), now.leads() ? "" : now.leaderAddress())
                        .error()
                        .toBuilder()
                        .setTerm(now.term())
                        .build());
    }

    /** Ends the stream if the credentials of the caller are no longer valid, or if it may not use the session any more. */
    void checkAccess() {
        try {
            caller.checkPermission(dependencies.replica().state().access(), ClientFrame.getDefaultInstance());
        } catch (Rejection | ReplicaException denied) {
            end(Statuses.error(denied));
        }
    }

    /** Tells the client that another process has taken over an instance of this session. */
    void replaced(ReplacedInstance instance) {
        sendNotice(frame -> frame.addReplaced(instance));
    }

    /** Tells the client that somebody else has deregistered an instance of this session. */
    void removed(InstanceKey instance) {
        sendNotice(frame -> frame.addRemoved(instance));
    }

    /**
     * Queues a notice, or ends the stream if too many are unsent. A client that misses notices learns of its losses
     * from the hello of its next stream.
     */
    private void sendNotice(ReplyStream.Part notice) {
        if (unsentNotices.get() >= MAX_IN_FLIGHT) {
            end(UNREAD_NOTICES);
            return;
        }
        unsentNotices.incrementAndGet();
        var _ = helloSent.thenRun(() -> replies.add(frame -> {
            unsentNotices.decrementAndGet();
            notice.accept(frame);
        }));
    }

    private void subscribe(long id) {
        if (id != 0 && subscribedSession == 0) {
            subscribedSession = id;
            owner.subscribe(id, this);
        }
    }

    /** Sends the available replies, then the reason, and ends the stream. */
    void end(Error why) {
        // Drops the notices that wait for the hello. They would pile up until a client that does not read disconnects.
        helloSent.cancel(false);
        replies.end(why);
    }

    /**
     * Abandons the stream of an ended session if the client does not read. A client that still reads learns of the end
     * from its replies.
     */
    void sessionEnded() {
        if (!client.isReady()) {
            abandon();
        }
    }

    private void evict() {
        dependencies.reads().budget().shortages().onEviction(source());
        abandon();
    }

    /** Frees the requests at once. The session stays, and a client that resumes it sends them again. */
    private void abandon() {
        helloSent.cancel(false);
        replies.abandon(UNREAD_REPLIES);
        memory.close();
    }

    @Override
    public void onNext(ByteString encoded) {
        if (replies.isAbandoned()) {
            return;
        }
        try {
            EncodedClientFrame frame = memory.admit(encoded, this::parseFrame);
            if (greeted) {
                execute(frame);
            } else {
                greeted = true;
                open(frame);
            }
        } catch (Rejection | ReplicaException refusal) {
            end(Statuses.error(refusal));
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        close();
    }

    @Override
    public void onCompleted() {
        replies.finishWhenEmpty(inFlight::get);
    }

    private EncodedClientFrame parseFrame(ByteString encoded) {
        if (encoded.size() > Limits.MAX_FRAME_BYTES) {
            throw Rejection.invalid("frame", encoded.size() + " bytes", "at most " + Limits.MAX_FRAME_BYTES + " bytes");
        }
        EncodedClientFrame frame;
        try {
            CodedInputStream in = encoded.newCodedInput();
            in.enableAliasing(true);
            frame = EncodedClientFrame.parser().parseFrom(in);
            in.checkLastTagWas(0);
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(e);
        }
        if (frame.hasHello() == greeted) {
            throw Rejection.invalid("hello", frame.hasHello(), "in the first frame, and only there");
        }
        return frame;
    }

    private static Rejection unreadable(InvalidProtocolBufferException why) {
        return Rejection.invalid("frame", String.valueOf(why.getMessage()), "an encoded muster.v1.ClientFrame");
    }

    private void open(EncodedClientFrame first) {
        if (!dependencies.replica().leadership().leads()) {
            leadershipLost();
            return;
        }
        // Subscribes to notices before the read barrier, so that each removal of an instance is either counted in the
        // hello or sent as a notice.
        subscribe(first.getHello().getSession());
        var _ = dependencies
                .platform()
                .withTimeout(
                        new SessionOpening(dependencies, caller).open(first.getHello()),
                        UnaryCallCompleter.DEFAULT_DEADLINE)
                .whenCompleteAsync(
                        (opened, failure) -> onOpened(first, opened, failure),
                        dependencies.platform().executor());
    }

    /** Executes the requests of the first frame. The next frame has not been requested yet, so it cannot overtake them. */
    private void onOpened(EncodedClientFrame first, @Nullable Opened opened, @Nullable Throwable failure) {
        if (opened == null) {
            end(Statuses.error(failure == null ? new IllegalStateException("no session") : failure));
            return;
        }
        session = opened;
        ServerHello hello = opened.hello();
        if (client.isCancelled()) {
            if (first.getHello().getSession() == 0) {
                closeUnusedSession();
            }
            return;
        }
        subscribe(hello.getSession());
        dependencies.crashes().onStream(hello.getSession(), first.getHello(), closed);
        replies.add(frame -> frame.setHello(hello));
        helloSent.complete(null);
        try {
            execute(first);
        } catch (Rejection | ReplicaException refusal) {
            end(Statuses.error(refusal));
        }
    }

    /** Closes a new session whose client has disconnected. The client never learned its number and opens another one. */
    private void closeUnusedSession() {
        Request close = Request.newBuilder()
                .setSequence(1)
                .setCloseSession(CloseSessionRequest.getDefaultInstance())
                .build();
        var _ = dependencies.replica().submitAll(List.of(commands().of(close)));
    }

    private void execute(EncodedClientFrame frame) {
        if (Long.compareUnsigned(frame.getAckBelow(), ackBelow) > 0) {
            ackBelow = frame.getAckBelow();
        }
        SessionCommands commands = commands();
        List<Write> writes = new ArrayList<>();
        SessionReadBatch reads = new SessionReadBatch(dependencies, caller, replies);
        for (ByteString encoded : frame.getRequestsList()) {
            inFlight.incrementAndGet();
            EncodedRegistration registration = EncodedRegistration.read(encoded);
            if (registration != null) {
                long correlation = registration.correlation();
                dependencies
                        .dryRun()
                        .check(dependencies.replica().state().access(), caller, registration.registration());
                orReject(correlation, () -> writes.add(new Write(correlation, commands.of(registration))));
            } else {
                Request request = parseRequest(encoded);
                orReject(request.getCorrelation(), () -> add(request, commands, writes, reads));
            }
        }
        submit(writes);
        reads.answerAll();
        if (frame.getKeepAlive() || frame.getLeasesCount() > 0) {
            inFlight.incrementAndGet();
            keepAlive(frame);
        }
        acceptNextFrame(dependencies.rates().add(caller.account(), writes.size()));
    }

    /**
     * Accepts the next frame after a pause if the caller writes too much. Lookups in a session are not counted, because they
     * cost little. The pause is short compared to the lease, because the next frame may renew it.
     */
    private void acceptNextFrame(Duration wait) {
        if (wait.isZero()) {
            acceptNextFrame();
        } else {
            long longest = opened().hello().getTtlMillis() / LEASE_SHARE;
            dependencies
                    .platform()
                    .schedule(Duration.ofMillis(Math.min(wait.toMillis() + 1, longest)), this::acceptNextFrame);
        }
    }

    private void acceptNextFrame() {
        wantsFrame.set(true);
        requestFrame();
    }

    private SessionCommands commands() {
        return new SessionCommands(opened(), caller.stamp(), ackBelow);
    }

    private static Request parseRequest(ByteString request) {
        try {
            return Request.parseFrom(request);
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(e);
        }
    }

    /** Sends a rejection as the reply to this request. It does not affect the other requests of the frame. */
    private void orReject(long correlation, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException refusal) {
            replies.addFailure(correlation, refusal);
        }
    }

    private void add(Request request, SessionCommands commands, List<Write> writes, SessionReadBatch reads) {
        checkDryRun(request);
        switch (request.getCallCase()) {
            case LOOKUP -> reads.lookup(request);
            case LIST_SERVICES -> reads.listServices(request);
            case CALL_NOT_SET ->
                throw request.getUnknownFields().asMap().isEmpty()
                        ? Rejection.invalid("call", "", "one of the calls of a session")
                        : dependencies.replica().rules().unsupported("this call");
            default -> writes.add(new Write(request.getCorrelation(), commands.of(request)));
        }
    }

    private void checkDryRun(Request request) {
        AccessControl access = dependencies.replica().state().access();
        FieldDescriptor call = request.getOneofFieldDescriptor(CALL);
        if (AccessDryRun.isActive(access) && call != null) {
            dependencies.dryRun().check(access, caller, (Message) request.getField(call));
        }
    }

    private void submit(List<Write> writes) {
        List<CompletableFuture<CommandResult>> outcomes = dependencies
                .replica()
                .submitAll(writes.stream().map(Write::command).toList());
        for (int i = 0; i < outcomes.size(); i++) {
            long correlation = writes.get(i).correlation();
            var _ = outcomes.get(i).whenComplete((result, failure) -> {
                if (result != null) {
                    replies.add(correlation, result);
                } else {
                    replies.addFailure(correlation, failure == null ? new IllegalStateException("no result") : failure);
                }
            });
        }
    }

    private void keepAlive(EncodedClientFrame frame) {
        LeaseService.checkLeases(dependencies.replica().state(), frame.getLeasesList(), caller);
        List<Long> leases = new ArrayList<>(frame.getLeasesList());
        if (frame.getKeepAlive()) {
            leases.add(opened().hello().getSession());
        }
        List<Member> members = changedMembers();
        CompletableFuture<ReplyStream.Part> answer = dependencies
                .keepAlives()
                .renew(leases)
                .thenApply(renewed -> reply -> reply.setKeepAlive(renewed).addAllMembers(members));
        replies.addInOrder(answer.whenComplete((response, failure) -> {
            if (failure != null) {
                end(Statuses.error(failure));
            }
        }));
    }

    /**
     * Returns the members if they have changed since the last report on this stream. Sending them with keep-alives
     * saves each client a periodic call, which would cost as much as its keep-alives.
     */
    private List<Member> changedMembers() {
        List<Peer> members = dependencies.replica().members();
        if (members.equals(reportedMembers)) {
            return List.of();
        }
        reportedMembers = members;
        return members.stream()
                .map(peer -> peer.toMember(dependencies.replica().node()))
                .toList();
    }

    private Opened opened() {
        Opened opened = session;
        if (opened == null) {
            throw new IllegalStateException("a request before the session is open");
        }
        return opened;
    }

    private void onSent(int replyCount) {
        memory.onSent(replyCount);
        inFlight.addAndGet(-replyCount);
        requestFrame();
    }

    private void requestFrame() {
        if (inFlight.get() < MAX_IN_FLIGHT && !memory.throttles() && wantsFrame.compareAndSet(true, false)) {
            client.request(1);
        }
    }

    private void close() {
        replies.drop();
        memory.close();
        owner.closed(subscribedSession, this);
        closed.complete(null);
    }
}
