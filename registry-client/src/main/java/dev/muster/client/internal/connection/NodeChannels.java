// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The channels to one node. A node accepts 128 concurrent calls on a connection, and gRPC queues the rest. Calls that block at the node,
 * such as waits for a lock, could thus delay all others. So they get only a few of the first channel's slots, and beyond that channels of
 * their own. Confined to the event loop.
 */
final class NodeChannels {
    static final int WAITS_ON_FIRST_CHANNEL = 32;
    static final int WAITS_ON_OTHER_CHANNELS = 120;

    private final Supplier<ManagedChannel> factory;
    private final List<Lane> lanes = new ArrayList<>(1);

    /** A channel and its number of free slots for calls that block at the node. */
    static final class Lane {
        private final ManagedChannel channel;
        private int room;

        private Lane(ManagedChannel channel, int room) {
            this.channel = channel;
            this.room = room;
        }

        Channel channel() {
            return channel;
        }

        /** Frees the slot of a call that has ended. */
        void leave() {
            room++;
        }
    }

    NodeChannels(Supplier<ManagedChannel> factory) {
        this.factory = factory;
        lanes.add(new Lane(factory.get(), WAITS_ON_FIRST_CHANNEL));
    }

    /** The channel for streams, and for calls that do not wait. */
    ManagedChannel first() {
        return lanes.get(0).channel;
    }

    /** Reserves a slot for a blocking call until {@link Lane#leave}. Opens another channel if all are full. */
    Lane enter() {
        Lane free = lanes.stream().filter(lane -> lane.room > 0).findFirst().orElseGet(this::addLane);
        free.room--;
        return free;
    }

    private Lane addLane() {
        Lane lane = new Lane(factory.get(), WAITS_ON_OTHER_CHANNELS);
        lanes.add(lane);
        return lane;
    }

    List<ManagedChannel> all() {
        return lanes.stream().map(lane -> lane.channel).toList();
    }
}
