// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lease;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;

/**
 * A lease that has ended while instances are still registered under it, because one command removes a limited number of
 * instances. Immutable.
 *
 * <p>The lease ends before its instances are removed. In the reverse order, a client that reconnected in between would have a session
 * with only some of its instances. Separate commands remove the remaining instances: if that were a side effect of other commands, an
 * idle registry would keep them.
 *
 * @param id the id of the former {@link Lease}
 * @param session the session that it belonged to, 0 for none
 * @param expired whether the lease expired; false if its owner ended it
 * @param cause the cause in the events about the remaining instances
 */
public record EndedLease(long id, long session, boolean expired, String cause) {
    /** The heap that the lease takes, with its entries in the ended leases and in the index of instances. */
    int heapBytes() {
        return 40 + 2 * (HeapBytes.MAP_ENTRY + HeapBytes.NUMBER) + HeapBytes.MAP + HeapBytes.text(cause);
    }

    long fingerprint() {
        return Fingerprint.mix(id, session, expired ? 1 : 0, Fingerprint.of(cause), 0);
    }
}
