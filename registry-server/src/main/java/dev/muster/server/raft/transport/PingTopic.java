// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** What a ping asks or tells. A node that does not know the topic answers with a refusal. */
public enum PingTopic {
    /** Asks for the part of the status that other members check. */
    HEALTH("health"),
    /** Asks for a {@code PeerView}. */
    VIEW("view"),
    /** Claims the turn to stand against the leader of a term, given in eight bytes. An answer with a content denies it. */
    TURN("turn"),
    /** Tells a {@code PortComplaint}. */
    PORT_COMPLAINT("port"),
    /** Tells a {@code RestartNotice}. */
    RESTART("restart"),
    /** Asks a follower to leave the election after a term, given in eight bytes, to a fitter one. Release 0.7.0 gives no term. */
    ABSTAIN("abstain"),

    /** Tells that messages of the leader arrive slowly. With a content, the sender has better links. */
    CONGESTION("congestion"),
    /** Has padding that needs packets of the full size. */
    LARGE("large");

    private final String prefix;

    PingTopic(String prefix) {
        this.prefix = prefix;
    }

    Frame frame(byte[] content) {
        return new Frame(FrameKind.REFUSAL, ByteString.copyFromUtf8(prefix).concat(ByteString.copyFrom(content)));
    }

    boolean matches(Frame ping) {
        return ping.bytes().startsWith(ByteString.copyFromUtf8(prefix));
    }

    byte[] content(Frame ping) {
        return ping.bytes().substring(prefix.length()).toByteArray();
    }
}
