// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.hosts.local.RequestFailure;
import dev.muster.hosts.wire.Frame;
import java.io.IOException;
import java.io.InputStream;

/**
 * The stream of data that follows one request. It reports its end only if all data has arrived; otherwise reading
 * fails. For one thread.
 */
final class RequestInput extends InputStream {
    private final Inbox inbox;
    private InputStream part = InputStream.nullInputStream();
    private boolean hasEnded;
    private boolean isBroken;

    RequestInput(Inbox inbox) {
        this.inbox = inbox;
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? part.read() : -1;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        return hasMore() ? part.read(buffer, offset, length) : -1;
    }

    private boolean hasMore() throws IOException {
        while (part.available() == 0 && !hasEnded) {
            nextPart();
        }
        if (isBroken) {
            throw new RequestFailure("the files have not arrived completely");
        }
        return part.available() > 0;
    }

    private void nextPart() throws IOException {
        Frame frame = inbox.next();
        part = frame.bytes();
        hasEnded = frame.type() != Frame.Type.DATA;
        isBroken = hasEnded && frame.type() != Frame.Type.END;
    }

    /** Discards what the request has not read. */
    void skipRest() throws IOException {
        while (!hasEnded) {
            nextPart();
        }
    }
}
