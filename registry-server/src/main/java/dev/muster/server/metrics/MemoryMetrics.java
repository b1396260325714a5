// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.memory.BudgetCategory;
import dev.muster.memory.CircuitBreaker;
import dev.muster.memory.MemoryBudget;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The metrics of the memory budget and of the circuit breaker. Thread-safe. */
public final class MemoryMetrics {
    private volatile MemoryBudget budget = new MemoryBudget(0, () -> 0);
    private volatile BooleanSupplier isBreakerOpen = () -> false;
    private volatile LongSupplier trips = () -> 0;

    MemoryMetrics(MetricFactory factory) {
        factory.gauge(
                "muster_memory_budget_bytes",
                "The memory for clients, requests, answers and caches.",
                series -> series.call((double) budget.capacity()));
        factory.gauge(
                "muster_memory_budget_used_bytes",
                "The estimated memory that counts against the budget: clients, requests, answers or caches.",
                series -> Stream.of(BudgetCategory.values())
                        .forEach(use -> series.call((double) budget.used(use), use.label())),
                "use");
        factory.counter(
                "muster_memory_refusals_total",
                "Demands for memory that the budget or the circuit breaker has refused or delayed.",
                series -> Stream.of(BudgetCategory.values())
                        .forEach(use -> series.call((double) budget.shortages().refusals(use), use.label())),
                "use");
        factory.counter(
                "muster_memory_evictions_total",
                "Waiting calls that were ended to free their memory, by the cause: timeout or breaker.",
                series -> {
                    series.call((double) budget.holders().overdueEvictions(), "timeout");
                    series.call((double) budget.holders().breakerEvictions(), "breaker");
                },
                "cause");
        factory.counter(
                "muster_memory_failed_allocations_total",
                "Calls and connections that have failed because no direct buffer could be allocated.",
                series -> series.call((double) budget.shortages().failedAllocations()));
        factory.gauge(
                "muster_memory_breaker_open",
                "Whether the memory circuit breaker is open.",
                series -> series.call(isBreakerOpen.getAsBoolean() ? 1 : 0));
        factory.counter(
                "muster_memory_breaker_trips_total",
                "How often the memory circuit breaker has opened.",
                series -> series.call((double) trips.getAsLong()));
    }

    /** Sets the budget that the metrics report. */
    public void follow(MemoryBudget current) {
        budget = current;
    }

    /** Sets the circuit breaker that the metrics report. */
    public void follow(CircuitBreaker breaker) {
        isBreakerOpen = breaker::isOpen;
        trips = breaker::trips;
    }
}
