// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.planner.step.HostStep;
import dev.muster.planner.step.Step;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Maps each type of step to the handler that executes it. Java 17 has no exhaustive switch over a sealed type, so
 * {@link #missing} finds the types without a handler in place of the compiler.
 */
final class StepTable {
    private final Map<Class<?>, Handler<Step>> handlers = new HashMap<>();

    /** Executes steps of one type. */
    @FunctionalInterface
    interface Handler<T extends Step> {
        void execute(T step, List<String> hosts) throws IOException, InterruptedException;
    }

    <T extends Step> void on(Class<T> type, Handler<T> handler) {
        handlers.put(type, (step, hosts) -> handler.execute(type.cast(step), hosts));
    }

    void execute(HostStep step) throws IOException, InterruptedException {
        Objects.requireNonNull(
                        handlers.get(step.action().getClass()),
                        step.action().getClass().getName())
                .execute(step.action(), step.hosts());
    }

    /** Returns the types of steps that nothing executes. */
    List<Class<?>> missing() {
        return recordsOf(Step.class).filter(type -> !handlers.containsKey(type)).toList();
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(StepTable::recordsOf)
                : Stream.of(type);
    }
}
