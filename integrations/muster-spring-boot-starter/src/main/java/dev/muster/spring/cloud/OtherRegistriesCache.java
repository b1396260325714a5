// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * The load balancer's cache for the lists of one service, used only for lists from other registries, which may need a network call
 * each. It is bypassed while Muster lists the service: that list is a live copy, and a cache would delay its changes. Thread-safe.
 */
final class OtherRegistriesCache implements LoadBalancerCacheManager {
    private final String service;
    private final ServiceLists lists;
    private final LoadBalancerCacheManager caches;

    OtherRegistriesCache(String service, ServiceLists lists, LoadBalancerCacheManager caches) {
        this.service = service;
        this.lists = lists;
        this.caches = caches;
    }

    @Override
    public @Nullable Cache getCache(String name) {
        return lists.isListed(service) ? new NoOpCache(name) : caches.getCache(name);
    }

    @Override
    public Collection<String> getCacheNames() {
        return caches.getCacheNames();
    }
}
