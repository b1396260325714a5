// SPDX-License-Identifier: Apache-2.0
package dev.muster.gateway;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;

/** Passes each call to the service {@code tickets}, without a retry. */
@SpringBootApplication(proxyBeanMethods = false)
public class GatewayApplication {
    /** Runs until the process is ended. */
    public static void main(String[] arguments) {
        SpringApplication.run(GatewayApplication.class, arguments);
    }

    @Bean
    RouteLocator routes(RouteLocatorBuilder routes) {
        return routes.routes()
                .route(route -> route.path("/**").uri("lb://tickets"))
                .build();
    }
}
