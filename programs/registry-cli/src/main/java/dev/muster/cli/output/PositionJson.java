// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import dev.muster.client.Position;

/** Adds a position in the history of the registry to a JSON object. All documents use these three fields. Stateless. */
final class PositionJson {
    private PositionJson() {}

    static JsonFields put(JsonFields fields, Position position) {
        return fields.number("revision", position.revision())
                .bits("epochId", position.epochId())
                .number("epochOrdinal", position.epochOrdinal());
    }
}
