// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The command line of {@code .ci/run}.
 *
 * @param name the arguments, or "gate" without any
 */
record Selection(String name, Set<Level> levels, Set<Area> areas) {
    static final String USAGE = """
            usage: .ci/run                 the gate: checks, ./mvnw verify, the quick start and the integration tests
                   .ci/run release         the gate, the system tests, and verify with newer JDKs, on one commit, with coverage
                   .ci/run nightly [AREA]  the tests of all levels at full scale, and the mutants
                   .ci/run LEVEL [AREA]    only the unit, integration or system tests
                   .ci/run list            prints each test with its level and area
            After an interruption, the same command continues "release" and "nightly".
            areas:\s""" + EnumSet.allOf(Area.class);

    static Selection parse(List<String> arguments) {
        String name = String.join(" ", arguments);
        Set<Area> all = EnumSet.allOf(Area.class);
        if (name.isEmpty()) {
            return new Selection("gate", EnumSet.range(Level.UNIT, Level.INTEGRATION), all);
        } else if (name.equals("release")) {
            return new Selection(name, EnumSet.range(Level.UNIT, Level.SYSTEM), all);
        }
        for (Level level : Level.values()) {
            Set<Area> areas = EnumSet.copyOf(all);
            areas.removeIf(area -> !name.equals(level.toString()) && !name.equals(level + " " + area));
            if (!areas.isEmpty()) {
                return new Selection(name, EnumSet.range(level == Level.NIGHTLY ? Level.UNIT : level, level), areas);
            }
        }
        throw new IllegalArgumentException("unknown command '" + name + "'\n" + USAGE);
    }

    boolean isGate() {
        return name.equals("gate");
    }

    boolean isRelease() {
        return name.equals("release");
    }

    boolean isNightly() {
        return levels.contains(Level.NIGHTLY);
    }

    boolean has(Level level, Area area) {
        return levels.contains(level) && areas.contains(area);
    }
}
