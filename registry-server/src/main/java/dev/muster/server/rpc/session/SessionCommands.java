// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import dev.muster.core.Rejection;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.rpc.service.ClientWrite;
import dev.muster.server.rpc.session.SessionOpening.Opened;
import dev.muster.v1.Request;

/**
 * Creates the commands for the writes in one frame of a session. An invalid write is not rejected here but when the log
 * applies it: the rejection then uses up the sequence number like any other outcome. Immutable, thus thread-safe.
 */
final class SessionCommands {
    private final Opened session;
    private final Stamp stamp;
    private final long ackBelow;

    /** {@code ackBelow}: the client has received the replies to all lower sequence numbers. */
    SessionCommands(Opened session, Stamp stamp, long ackBelow) {
        this.session = session;
        this.stamp = stamp;
        this.ackBelow = ackBelow;
    }

    Command of(Request request) {
        checkSequence(request.getSequence());
        return command(ClientWrite.of(request), request.getSequence());
    }

    /** The command for a registration. */
    Command of(EncodedRegistration request) {
        checkSequence(request.sequence());
        return command(ClientWrite.of(request.registration()), request.sequence());
    }

    private static void checkSequence(long sequence) {
        if (sequence <= 0) {
            throw Rejection.invalid(
                    "sequence", Long.toUnsignedString(sequence), "1, 2, 3, ... for the writes of a session");
        }
    }

    private Command command(ClientWrite write, long sequence) {
        write.checkSize();
        return write.command()
                .setStamp(stamp)
                .setSession(session.hello().getSession())
                .setGeneration(session.generation())
                .setSequence(sequence)
                .setAckBelow(ackBelow)
                .setDigest(write.digest())
                .build();
    }
}
