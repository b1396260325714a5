// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.context;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The secret values to mask in the output of each unit, by unit name. They are kept after a unit is removed, because a
 * later unit with that name continues its log. Confined to the keeper's event loop.
 */
public final class KnownSecrets {
    /**
     * The maximum number of unit names; beyond it, the oldest entry is evicted. A unit that still exists is not
     * affected, because it holds its own reference to its secrets.
     */
    private static final int MAX_NAMES = 1_000;

    private final Map<String, UnitSecrets> byUnit = new LinkedHashMap<>();

    public UnitSecrets of(String unit) {
        if (byUnit.size() == MAX_NAMES && !byUnit.containsKey(unit)) {
            byUnit.remove(byUnit.keySet().iterator().next());
        }
        return byUnit.computeIfAbsent(unit, name -> new UnitSecrets());
    }
}
