// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import org.jspecify.annotations.Nullable;

/** The type of the message in a frame. A reply has the kind of its request, or is a refusal. */
public enum FrameKind {
    /** The reason why a request was refused. A request of this kind is a ping; the answer is {@link #HEALTH} or a refusal. */
    REFUSAL(0),
    APPEND_ENTRIES(1),
    REQUEST_VOTE(2),
    INSTALL_SNAPSHOT(3),
    START_ELECTION(4),
    /** The answer to a ping whose {@link PingRequestType} the node knows. */
    HEALTH(5);

    private final byte code;

    FrameKind(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static @Nullable FrameKind of(byte code) {
        for (FrameKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        return null;
    }
}
