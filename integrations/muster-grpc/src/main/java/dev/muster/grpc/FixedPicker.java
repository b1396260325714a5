// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;

/** Gives each call the same result. Immutable. */
final class FixedPicker extends SubchannelPicker {
    /** Lets calls wait for the next picker. */
    static final FixedPicker WAIT = new FixedPicker(PickResult.withNoResult());

    private final PickResult result;

    FixedPicker(PickResult result) {
        this.result = result;
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        return result;
    }
}
