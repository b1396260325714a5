// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Lists the exit codes of each program: the number and the name of its meaning. */
final class ExitCodes {
    private static final Map<String, Class<?>> PROGRAMS = Map.of(
            "muster", Reflection.type("dev.muster.cli.context.ExitCode"),
            "muster server", Reflection.type("dev.muster.server.config.ExitCode"),
            "muster keeper run", Reflection.type("dev.muster.keeper.ExitCode"));

    private ExitCodes() {}

    static Set<String> names() {
        Set<String> names = new TreeSet<>();
        PROGRAMS.forEach((program, type) -> {
            for (Object code : type.getEnumConstants()) {
                names.add(program + ": " + number(code) + " " + code);
            }
        });
        return names;
    }

    private static Object number(Object code) {
        return Arrays.stream(code.getClass().getDeclaredFields())
                .filter(field -> field.getType() == int.class)
                .map(field -> Reflection.value(field, code))
                .findFirst()
                .orElseThrow();
    }
}
