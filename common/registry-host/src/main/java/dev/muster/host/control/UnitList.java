// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The units of a keeper.
 *
 * @param registry why the keeper cannot reach the registry; empty if it can
 * @param shutDown whether the keeper has shut down its units
 * @param exposure a warning if units can read secrets of the keeper or a node; only on request
 */
public record UnitList(List<UnitStatus> units, String registry, Optional<Boolean> shutDown, Optional<String> exposure)
        implements Answer {
    public UnitList withUnits(List<UnitStatus> others) {
        return new UnitList(others, registry, shutDown, exposure);
    }

    public UnitList withExposure(Optional<String> warning) {
        return new UnitList(units, registry, shutDown, warning);
    }

    static UnitList read(AnswerFieldReader in) {
        return new UnitList(
                in.require(Field.UNITS).array(Field.UNITS, UnitStatus::read),
                in.text(Field.REGISTRY),
                in.flag(Field.SHUT_DOWN),
                in.optionalText(Field.EXPOSURE));
    }

    @Override
    public JsonObject toJson() {
        return new FieldWriter()
                .array(Field.UNITS, units, UnitStatus::toJson)
                .text(Field.REGISTRY, registry)
                .flag(Field.SHUT_DOWN, shutDown)
                .text(Field.EXPOSURE, exposure)
                .toJson();
    }
}
