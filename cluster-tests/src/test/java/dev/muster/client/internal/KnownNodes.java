// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.MusterClient;
import java.util.List;

/** Exposes the nodes that a client has discovered. They are not part of the client API. Stateless. */
public final class KnownNodes {
    private KnownNodes() {}

    /** Returns the endpoints that the client can use. */
    public static List<String> of(MusterClient client) {
        return ((GrpcClient) client).nodePool().addresses();
    }

    /** Returns the node to which a client that has not been used yet will connect. */
    public static String firstHome(MusterClient client) {
        return ((GrpcClient) client).nodePool().home();
    }
}
