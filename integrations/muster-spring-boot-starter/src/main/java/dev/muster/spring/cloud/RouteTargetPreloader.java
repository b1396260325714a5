// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.net.URI;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.ApplicationListener;

/** Preloads the lists to which the routes of a gateway lead, so that a route without any call has a stored list, too. Stateless. */
final class RouteTargetPreloader implements ApplicationListener<RefreshRoutesResultEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(RouteTargetPreloader.class);

    private final PreloadedLists lists;

    RouteTargetPreloader(PreloadedLists lists) {
        this.lists = lists;
    }

    @Override
    public void onApplicationEvent(RefreshRoutesResultEvent event) {
        if (lists.hasCache() && event.isSuccess() && event.getSource() instanceof RouteLocator routes) {
            var unused = routes.getRoutes()
                    .subscribe(
                            route -> service(route.getUri()).ifPresent(lists::expect),
                            failure -> LOG.debug("cannot read the routes of the gateway", failure));
        }
    }

    /** Returns the service of a route target of the form {@code lb://SERVICE} or {@code lb:ws://SERVICE}; otherwise empty. */
    private static Optional<String> service(URI target) {
        if (!"lb".equals(target.getScheme())) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                (target.isOpaque() ? URI.create(target.getRawSchemeSpecificPart()) : target).getHost());
    }
}
