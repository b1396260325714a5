// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.access;

import com.google.protobuf.Message;
import dev.muster.v1.Permission;
import java.util.List;
import java.util.function.Function;

/**
 * The access rules of one type of request, and whether it needs the leader. They apply whether the request arrives as an RPC or in a
 * session. Immutable.
 *
 * @param type the default instance of the request
 * @param permissionFor returns the permission that the caller needs
 * @param resources returns what the request accesses. If this is empty, the caller needs the permission for any resource,
 *     and a result with several resources contains only those that the caller may access.
 * @param leaderOnly whether only the leader can execute the request; other nodes forward it
 */
public record RequestDefinition<Q extends Message>(
        Q type, Function<Q, Permission> permissionFor, Function<Q, List<Resource>> resources, boolean leaderOnly) {

    /** The permission that the default instance of the request, with no fields set, requires. */
    public Permission permission() {
        return permissionFor.apply(type);
    }

    static <Q extends Message> RequestDefinition<Q> onLeader(
            Q type, Permission permission, Function<Q, List<Resource>> resources) {
        return new RequestDefinition<>(type, request -> permission, resources, true);
    }

    static <Q extends Message> RequestDefinition<Q> onLeader(Q type, Permission permission) {
        return onLeader(type, permission, request -> List.of());
    }

    static <Q extends Message> RequestDefinition<Q> onAnyNode(
            Q type, Permission permission, Function<Q, List<Resource>> resources) {
        return new RequestDefinition<>(type, request -> permission, resources, false);
    }

    static <Q extends Message> RequestDefinition<Q> onAnyNode(Q type, Permission permission) {
        return onAnyNode(type, permission, request -> List.of());
    }
}
