// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import com.google.protobuf.Message;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Reason;
import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A node that records its calls. It catches up with the leader when it is asked to. */
public final class RecordingNode implements BridgeCaller {
    public static final long GRANTED = 9;

    public final Map<Class<?>, Reason> failures = new HashMap<>();
    public RegistryState local = States.of(List.of());
    public RegistryState leader = local;
    private final List<Message> requests = new ArrayList<>();

    public <T> List<T> sent(Class<T> type) {
        return requests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public <Q extends Message, R extends Message> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        requests.add(request);
        Reason reason = failures.get(request.getClass());
        if (reason != null) {
            return CompletableFuture.failedFuture(
                    ErrorStatus.of(Rejection.of(reason, reason.name()).error()));
        }
        InputStream response = request instanceof GrantLeaseRequest
                ? GrantLeaseResponse.newBuilder()
                        .setLease(GRANTED)
                        .build()
                        .toByteString()
                        .newInput()
                : InputStream.nullInputStream();
        return CompletableFuture.completedFuture(method.parseResponse(response));
    }

    @Override
    public CompletableFuture<RegistryState> stateAt(long revision) {
        local = leader;
        return CompletableFuture.completedFuture(local);
    }

    @Override
    public RegistryState state() {
        return local;
    }

    @Override
    public String identity() {
        return "";
    }

    @Override
    public void authorize(Message request) {}

    @Override
    public ClientView view() {
        return currentView();
    }

    @Override
    public ClientView currentView() {
        throw new UnsupportedOperationException("a client needs no permission to read");
    }

    @Override
    public QuorumContact contact() {
        return QuorumContact.CURRENT;
    }
}
