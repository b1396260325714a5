// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.client.InstanceKey;
import dev.muster.client.Position;

/** Formats the results of writes as JSON. Stateless. */
public final class WriteView {
    private WriteView() {}

    /** Returns the result of a registration that this process keeps. */
    public static JsonObject held(InstanceKey key, long incarnation) {
        return InstanceView.key(key).number("incarnation", incarnation).toObject();
    }

    /** Returns the result of a registration without a session. */
    public static JsonObject registered(InstanceKey key, Position position, long incarnation) {
        return PositionJson.put(InstanceView.key(key), position)
                .number("incarnation", incarnation)
                .toObject();
    }

    /** Returns the result of an update or a deregistration. */
    public static JsonObject written(InstanceKey key, Position position) {
        return PositionJson.put(InstanceView.key(key), position).toObject();
    }
}
