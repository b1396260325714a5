// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import com.google.protobuf.ByteString;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.v1.Header;
import dev.muster.v1.Instance;
import dev.muster.v1.WatchDelta;
import dev.muster.v1.WatchSnapshot;
import java.util.List;
import java.util.TreeMap;

/**
 * A copy of the instance list of one service, updated by frames from any node.
 *
 * <p>Within an epoch the copy never goes back to an older revision, and it never applies a delta that leaves a gap.
 * Deltas contain absolute values (the new state of an instance, or its removal). A delta that starts before the copy's
 * revision and ends after it therefore still produces the correct list. Confined to the event loop.
 */
public final class ServiceListCopy {
    private final TreeMap<String, ServiceInstance> instances = new TreeMap<>();
    private boolean filled;
    private boolean acceptsAnyHistory = true;
    private long epochId;
    private long epochOrdinal;
    private long revision;
    private ByteString token = ByteString.EMPTY;
    private int watches;

    /** The effect of a frame on the copy. */
    enum FrameResult {
        /** The list has changed. */
        CHANGED,
        /** The list is the same, at this or a later revision. */
        UNCHANGED,
        /** The frame is older than the copy and was ignored. */
        STALE,
        /** A change between the copy and the frame is missing. The client must request the complete list. */
        GAP
    }

    /** Makes the copy accept the next complete list, whatever its cluster, epoch and revision. */
    void acceptAnyHistory() {
        acceptsAnyHistory = true;
        clearToken();
    }

    /**
     * Discards the resume token, so that the next subscription starts with a complete list. The copy still rejects that list if it is
     * older than its own.
     */
    void clearToken() {
        token = ByteString.EMPTY;
    }

    /**
     * Returns a new copy with this list and no resume token. It replaces this copy, which a restart of the client may have left half
     * updated.
     *
     * @param revision up to which the list is known to be current
     * @param keepsHistory whether the client still uses the cluster and epoch of the list
     */
    ServiceListCopy resetTo(ServiceSnapshot list, long revision, boolean keepsHistory) {
        ServiceListCopy reset = new ServiceListCopy();
        list.all().forEach(instance -> reset.instances.put(instance.id(), instance));
        reset.filled = true;
        reset.acceptsAnyHistory = acceptsAnyHistory || !keepsHistory;
        reset.epochId = list.position().epochId();
        reset.epochOrdinal = list.position().epochOrdinal();
        reset.revision = revision;
        return reset;
    }

    /** Returns the token to resume the subscription; empty if a complete list is needed. */
    ByteString token() {
        return token;
    }

    /** Returns the revision up to which the copy equals the registry's list. */
    long revision() {
        return revision;
    }

    public long epochId() {
        return epochId;
    }

    long epochOrdinal() {
        return epochOrdinal;
    }

    /** Returns how many watches of the service the node had when it sent the last change; 0 if unknown. */
    public int watches() {
        return watches;
    }

    /** Returns all instances, ordered by id. */
    List<ServiceInstance> instances() {
        return List.copyOf(instances.values());
    }

    FrameResult snapshot(WatchSnapshot snapshot) {
        Header header = snapshot.getHeader();
        if (isStale(header)) {
            return FrameResult.STALE;
        }
        instances.clear();
        put(snapshot.getInstancesList());
        acceptsAnyHistory = false;
        filled = true;
        epochId = header.getEpochId();
        epochOrdinal = header.getEpochOrdinal();
        revision = header.getRevision();
        token = snapshot.getResumeToken();
        watches = snapshot.getWatches();
        return FrameResult.CHANGED;
    }

    FrameResult delta(WatchDelta delta) {
        Header header = delta.getHeader();
        if (!filled || acceptsAnyHistory || !isSameEpoch(header)) {
            return isStale(header) ? FrameResult.STALE : FrameResult.GAP;
        }
        if (header.getRevision() < revision) {
            return FrameResult.STALE;
        }
        if (delta.getFromRevision() > revision) {
            return FrameResult.GAP;
        }
        revision = header.getRevision();
        token = delta.getResumeToken();
        watches = delta.getWatches();
        put(delta.getChangedList());
        delta.getRemovedList().forEach(instances::remove);
        return delta.getChangedCount() + delta.getRemovedCount() > 0 ? FrameResult.CHANGED : FrameResult.UNCHANGED;
    }

    FrameResult progress(Header header) {
        if (!filled || acceptsAnyHistory || !isSameEpoch(header) || header.getRevision() < revision) {
            return FrameResult.STALE;
        }
        revision = header.getRevision();
        return FrameResult.UNCHANGED;
    }

    private void put(List<Instance> changed) {
        for (Instance instance : changed) {
            instances.put(instance.getKey().getId(), InstanceMapper.instance(instance));
        }
    }

    private boolean isSameEpoch(Header header) {
        return header.getEpochId() == epochId && header.getEpochOrdinal() == epochOrdinal;
    }

    private boolean isStale(Header header) {
        if (!filled || acceptsAnyHistory) {
            return false;
        }
        return isSameEpoch(header)
                ? header.getRevision() < revision
                : Long.compareUnsigned(header.getEpochOrdinal(), epochOrdinal) < 0;
    }
}
