// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** What a ping asks or tells. A node that does not know the topic answers with a refusal. */
public enum PingRequestType {
    /** Asks for the part of the status that other members check. */
    HEALTH("health"),
    /** Asks for a {@code PeerView}. */
    VIEW("view"),
    /** Claims the turn to stand against the leader of a term, given in eight bytes. A non-empty answer denies the claim. */
    TURN("turn"),
    /** Carries a {@code PortComplaint}. */
    PORT_COMPLAINT("port"),
    /** Carries a {@code RestartNotice}. */
    RESTART("restart"),
    /**
     * Asks a follower not to stand in the election that ends a term, so that a fitter one wins. The term is given in
     * eight bytes.
     */
    ABSTAIN("abstain"),

    /**
     * Reports that messages of the leader arrive slowly. A non-empty payload means that the sender has better links.
     */
    CONGESTION("congestion"),
    /** Carries enough padding to fill whole packets. */
    LARGE("large");

    private final String prefix;

    PingRequestType(String prefix) {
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
