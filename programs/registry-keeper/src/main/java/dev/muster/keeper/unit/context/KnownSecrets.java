// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.context;

import java.util.LinkedHashMap;
import java.util.Map;

/** The secrets of each unit name. They outlast a unit, because a later unit with that name continues its log. Confined to the keeper's event loop. */
public final class KnownSecrets {
    /** Beyond this number, the name that was used first is forgotten. A unit that still exists keeps its secrets. */
    private static final int MAX_NAMES = 1_000;

    private final Map<String, UnitSecrets> byUnit = new LinkedHashMap<>();

    public UnitSecrets of(String unit) {
        if (byUnit.size() == MAX_NAMES && !byUnit.containsKey(unit)) {
            byUnit.remove(byUnit.keySet().iterator().next());
        }
        return byUnit.computeIfAbsent(unit, name -> new UnitSecrets());
    }
}
