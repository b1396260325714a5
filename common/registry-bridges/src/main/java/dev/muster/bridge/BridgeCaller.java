// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import com.google.protobuf.Message;
import dev.muster.core.RegistryState;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/**
 * The access of one bridge client to the registry. The node implements this interface with its own services, so that the permissions and
 * limits of the API also apply to bridges. Thread-safe; no method blocks. Futures complete on any thread.
 */
public interface BridgeCaller {
    /**
     * Returns what the client may read now. Counts as one request of the client.
     *
     * @throws RuntimeException with an error of the registry if the credentials are not valid, if the client sends too many
     *     requests, or if this node has not caught up since its start
     */
    ClientView view();

    /**
     * Returns what the client may read now, for updates to an earlier request. Does not count as a request.
     *
     * @throws RuntimeException with an error of the registry if the credentials are not valid any more
     */
    ClientView currentView();

    /**
     * Returns the authenticated principal; empty for a client without credentials. Needs no permission, and does not count as a request.
     *
     * @throws RuntimeException with an error of the registry if the credentials are not valid
     */
    String identity();

    /**
     * Checks that the client may send this request of the API. Executes nothing, and does not count as a request.
     *
     * @throws RuntimeException with the error of the call if the credentials are not valid or lack the permission
     */
    void authorize(Message request);

    /**
     * Returns the newest state of this node, for checks before a call. It is not filtered by the client's permissions, so none of it may
     * be sent to the client.
     *
     * @throws RuntimeException with an error of the registry if this node has not caught up since its start
     */
    RegistryState state();

    /**
     * Returns whether, and for how long, this node has been out of contact with a majority of the cluster. Needs no credentials, and
     * never fails.
     */
    QuorumContact contact();

    /** Completes with a state of this node that contains the revision. Fails if that takes too long. */
    CompletableFuture<RegistryState> stateAt(long revision);

    /** Calls a method of the API on behalf of the client. */
    <Q extends Message, R extends Message> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request);
}
