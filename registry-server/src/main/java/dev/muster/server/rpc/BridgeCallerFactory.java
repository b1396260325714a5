// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.google.protobuf.Message;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.ClientView;
import dev.muster.bridge.QuorumContact;
import dev.muster.core.RegistryState;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.replica.PartitionDetector;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.server.rpc.access.LocalReadAuthorizer;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Gives the bridges (the Eureka, Consul, DNS and xDS APIs) access to the state and the services of this node, on behalf
 * of their clients. Thread-safe.
 */
public final class BridgeCallerFactory {
    private final LocalCalls calls;
    private final LocalReadAuthorizer reads;
    private final CatchUpTracker catchUp;
    private final PartitionDetector contact;

    /**
     * Creates an instance that refuses clients until the node has caught up with its cluster. From then on, clients
     * receive the node's state however old it is, because many programs find no service at all if they get no answer.
     */
    public BridgeCallerFactory(RpcServer rpc, CatchUpTracker catchUp) {
        this.calls = rpc.localCalls();
        this.reads = rpc.services().localReads();
        this.catchUp = catchUp;
        this.contact = rpc.services().contact();
    }

    /** Returns the view of this node for the given client. */
    public BridgeCaller client(LocalCaller client) {
        return new Client(client);
    }

    /**
     * Returns the view of this node for the client of the current call. May be used only on the thread of a handler.
     */
    public BridgeCaller currentCaller() {
        return client(Caller.current().toLocal());
    }

    /** Whether clients should try other nodes. */
    public boolean isCutOff() {
        return contact.isCutOff();
    }

    /** Returns the tracker of whether the node has a state that clients may read. */
    public CatchUpTracker catchUp() {
        return catchUp;
    }

    private final class Client implements BridgeCaller {
        private final LocalCaller caller;

        Client(LocalCaller caller) {
            this.caller = caller;
        }

        @Override
        public ClientView view() {
            RegistryState state = state();
            return new ClientView(state, reads.admit(caller, state.access()));
        }

        @Override
        public ClientView currentView() {
            RegistryState state = state();
            return new ClientView(state, reads.identify(caller, state.access()));
        }

        @Override
        public String identity() {
            return reads.identity(caller);
        }

        @Override
        public void authorize(Message request) {
            reads.authorize(caller, state().access(), request);
        }

        @Override
        public RegistryState state() {
            return catchUp.replica().state();
        }

        @Override
        public QuorumContact contact() {
            Duration silence = contact.silence();
            return new QuorumContact(silence, PartitionDetector.isCutOffAfter(silence));
        }

        @Override
        public CompletableFuture<RegistryState> stateAt(long revision) {
            Replica started = catchUp.replica();
            return started.awaitRevision(revision)
                    .orTimeout(LocalCalls.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                    .thenApply(reached -> started.state());
        }

        @Override
        public <Q extends Message, R extends Message> CompletableFuture<R> call(
                MethodDescriptor<Q, R> method, Q request) {
            return calls.unary(method, request, caller);
        }
    }
}
