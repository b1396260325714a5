// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import com.google.protobuf.Message;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.AccessGate;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Status;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** States of a registry for tests. */
public final class States {
    private States() {}

    /** Returns a state with these instances, which were registered one after the other. */
    public static RegistryState of(List<Instance> instances) {
        Catalog catalog = Catalog.empty();
        long revision = 0;
        for (Instance instance : instances) {
            revision++;
            catalog = catalog.with(InstanceRecord.of(
                    InstanceName.of(instance.getKey()),
                    instance.toBuilder().setModifyRevision(revision).build()));
        }
        return RegistryState.empty().toBuilder()
                .catalog(catalog)
                .revision(revision)
                .build();
    }

    /** Returns an instance that serves at the endpoint "http". */
    public static Instance.Builder instance(String service, String id, String host, int port) {
        return Instance.newBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace("default")
                        .setService(service)
                        .setId(id))
                .addEndpoints(endpoint("http", host, port))
                .setWeight(100)
                .setStatus(Status.STATUS_UP);
    }

    public static Endpoint endpoint(String name, String host, int port) {
        return Endpoint.newBuilder()
                .setName(name)
                .setProtocol(name)
                .setHost(host)
                .setPort(port)
                .build();
    }

    /** Returns a client that reads the current state without credentials. */
    public static BridgeCaller reader(Supplier<RegistryState> state) {
        return reader(state, () -> {});
    }

    /** Returns the same client. {@code onRequest} runs for everything that counts as one of its requests. */
    public static BridgeCaller reader(Supplier<RegistryState> state, Runnable onRequest) {
        return reader(state, onRequest, () -> QuorumContact.CURRENT);
    }

    /** Returns the same client, of a node with this contact. */
    public static BridgeCaller reader(
            Supplier<RegistryState> state, Runnable onRequest, Supplier<QuorumContact> contact) {
        return new BridgeCaller() {
            @Override
            public ClientView view() {
                onRequest.run();
                return currentView();
            }

            @Override
            public ClientView currentView() {
                return new ClientView(Objects.requireNonNull(state.get(), "no state yet"), "");
            }

            @Override
            public String identity() {
                return "";
            }

            @Override
            public void authorize(Message request) {
                AccessGate.check(state.get().access(), "", request);
            }

            @Override
            public RegistryState state() {
                return state.get();
            }

            @Override
            public QuorumContact contact() {
                return contact.get();
            }

            @Override
            public CompletableFuture<RegistryState> stateAt(long revision) {
                return CompletableFuture.completedFuture(state.get());
            }

            @Override
            public <Q extends Message, R extends Message> CompletableFuture<R> call(
                    MethodDescriptor<Q, R> method, Q request) {
                throw new UnsupportedOperationException(method.getFullMethodName());
            }
        };
    }
}
