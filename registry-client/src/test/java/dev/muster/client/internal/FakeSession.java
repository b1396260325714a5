// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static org.awaitility.Awaitility.await;

import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.BatchResponse;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.CloseSessionResponse;
import dev.muster.v1.DeregisterResponse;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.Reply;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.ReturnKeysResponse;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.ServerHello;
import dev.muster.v1.UpdateResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The server side of a session stream. */
public final class FakeSession implements StreamObserver<ClientFrame> {
    public static final String CLUSTER = "c1";
    public static final long EPOCH = 77;

    /** All frames after the hello. */
    public final List<ClientFrame> frames = new CopyOnWriteArrayList<>();

    public final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Whether keep-alives are answered immediately. */
    public volatile boolean keepsAlive = true;

    private final BlockingQueue<ClientHello> hellos = new LinkedBlockingQueue<>();
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final ServerCallStreamObserver<ServerFrame> out;

    FakeSession(ServerCallStreamObserver<ServerFrame> out) {
        this.out = out;
        out.setOnCancelHandler(() -> ended.complete(null));
    }

    /**
     * Waits for the hello. Returns false if the client has abandoned the stream, which can happen on a busy machine.
     */
    public boolean awaitHello() {
        await().atMost(FakeNode.TIMEOUT_SECONDS, TimeUnit.SECONDS).until(() -> ended.isDone() || !hellos.isEmpty());
        return !ended.isDone();
    }

    public boolean hasHello() {
        return !hellos.isEmpty();
    }

    public ClientHello hello() {
        return FakeNode.take(hellos, "hello");
    }

    /** Takes the hello and answers it. */
    public ClientHello answerHello(long session) {
        return answerHello(session, "", EPOCH);
    }

    public ClientHello answerHello(long session, String leader, long epoch) {
        ClientHello hello = hello();
        ServerHello.Builder answer = hello(session).setTtlMillis(hello.getTtlMillis());
        answer.getHeaderBuilder().setEpochId(epoch);
        send(ServerFrame.newBuilder().setHello(answer.setLeader(leader)));
        return hello;
    }

    /** Creates the answer to a hello. */
    public static ServerHello.Builder hello(long session) {
        return ServerHello.newBuilder()
                .setHeader(Header.newBuilder().setEpochId(EPOCH).setEpochOrdinal(1))
                .setClusterId(CLUSTER)
                .setNode("n1")
                .setSession(session);
    }

    public Request request() {
        return FakeNode.take(requests, "request");
    }

    public List<Request> requests(int count) {
        return Stream.generate(this::request).limit(count).toList();
    }

    public boolean hasRequest() {
        return !requests.isEmpty();
    }

    public void send(ServerFrame.Builder frame) {
        synchronized (out) {
            out.onNext(frame.build());
        }
    }

    public void reply(long correlation, Result.Builder result) {
        send(ServerFrame.newBuilder()
                .addReplies(Reply.newBuilder().setCorrelation(correlation).setResult(result)));
    }

    /** Answers the request with success. */
    public void accept(Request request, long number) {
        Header.Builder header =
                Header.newBuilder().setEpochId(EPOCH).setEpochOrdinal(1).setRevision(number);
        Result.Builder result = Result.newBuilder();
        switch (request.getCallCase()) {
            case REGISTER ->
                result.setRegister(
                        RegisterResponse.newBuilder().setHeader(header).setIncarnation(number));
            case DEREGISTER ->
                result.setDeregister(DeregisterResponse.newBuilder().setHeader(header));
            case UPDATE -> result.setUpdate(UpdateResponse.newBuilder().setHeader(header));
            case BATCH -> result.setBatch(BatchResponse.newBuilder().setHeader(header));
            case CLOSE_SESSION ->
                result.setCloseSession(CloseSessionResponse.newBuilder().setHeader(header));
            case RETURN_KEYS ->
                result.setReturnKeys(ReturnKeysResponse.newBuilder().setHeader(header));
            default -> throw new AssertionError("unexpected request: " + request);
        }
        reply(request.getCorrelation(), result);
    }

    public void refuse(Request request, Reason reason) {
        refuse(request, ErrorMapper.error(reason, "refused as " + reason));
    }

    public void refuse(Request request, Error error) {
        reply(request.getCorrelation(), Result.newBuilder().setError(error));
    }

    /** Ends the stream with an error, and waits until the client has processed it. */
    public void end(Error error) {
        send(ServerFrame.newBuilder().setEnd(error));
        ended.orTimeout(FakeNode.TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** Breaks the stream without an error of the registry. */
    public void drop() {
        synchronized (out) {
            out.onError(Status.UNAVAILABLE.withDescription("dropped").asRuntimeException());
        }
    }

    @Override
    public void onNext(ClientFrame frame) {
        if (frame.hasHello()) {
            hellos.add(frame.getHello());
            return;
        }
        frames.add(frame);
        if (frame.getKeepAlive() && keepsAlive) {
            send(ServerFrame.newBuilder().setKeepAlive(KeepAliveResponse.getDefaultInstance()));
        }
        requests.addAll(frame.getRequestsList());
    }

    @Override
    public void onError(Throwable thrown) {
        ended.complete(null);
    }

    @Override
    public void onCompleted() {
        ended.complete(null);
        synchronized (out) {
            out.onCompleted();
        }
    }

    /** Returns the number of keep-alives that the client has sent. */
    public long keepAlives() {
        return frames.stream().filter(ClientFrame::getKeepAlive).count();
    }
}
