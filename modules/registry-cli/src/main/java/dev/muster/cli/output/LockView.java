// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.client.LockHolder;
import java.util.List;

/** Formats locks as table rows and JSON. Stateless. */
public final class LockView {
    public static final Columns<LockHolder> COLUMNS = Columns.<LockHolder>none()
            .text("LOCK", LockHolder::lock)
            .number("TOKEN", lock -> Long.toString(lock.token()))
            .time("SINCE", LockHolder::since)
            .text("OWNER", LockHolder::owner);

    private LockView() {}

    public static JsonObject document(List<LockHolder> locks) {
        return new JsonFields()
                .array("locks", locks.stream().map(LockView::json).toList())
                .toObject();
    }

    private static JsonObject json(LockHolder lock) {
        return new JsonFields()
                .text("lock", lock.lock())
                .text("token", Long.toString(lock.token()))
                .time("since", lock.since())
                .text("owner", lock.owner())
                .toObject();
    }
}
