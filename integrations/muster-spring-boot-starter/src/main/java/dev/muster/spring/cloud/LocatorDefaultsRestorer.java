// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties;
import org.springframework.cloud.gateway.filter.FilterDefinition;
import org.springframework.cloud.gateway.handler.predicate.PredicateDefinition;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;

/**
 * Preserves the default path predicate and filter of a gateway's discovery routes across a configuration refresh. On a refresh, Spring
 * Cloud 2026.0.0 resets properties to the values from their constructor, but the gateway sets these defaults in a factory method, so
 * they would be lost and each route would match every request. This class restores the defaults before Spring binds the properties
 * again, so the application's values override them as they do at startup. Thread-safe.
 */
final class LocatorDefaultsRestorer implements BeanPostProcessor, PriorityOrdered {
    private final Map<String, Defaults> byBean = new ConcurrentHashMap<>();

    private record Defaults(List<PredicateDefinition> predicates, List<FilterDefinition> filters) {}

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof DiscoveryLocatorProperties locator) {
            Defaults first = byBean.putIfAbsent(
                    name, new Defaults(List.copyOf(locator.getPredicates()), List.copyOf(locator.getFilters())));
            if (first != null && locator.getPredicates().isEmpty()) {
                locator.setPredicates(new ArrayList<>(first.predicates));
            }
            if (first != null && locator.getFilters().isEmpty()) {
                locator.setFilters(new ArrayList<>(first.filters));
            }
        }
        return bean;
    }

    /** Runs before the post-processor that binds properties. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
