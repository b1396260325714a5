// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.eureka;

import de.codecentric.boot.admin.server.config.EnableAdminServer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** The applications of a company that uses Eureka. They do not know which registry they use. */
final class Landscape {
    private Landscape() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableEurekaServer
    static class EurekaServer {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Gateway {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableAdminServer
    static class Admin {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Orders {
        @GetMapping("/order")
        String order() {
            return "books";
        }
    }

    @FeignClient("orders")
    interface OrdersClient {
        @GetMapping("/order")
        String order();
    }

    /** Calls the orders with each client that Spring Cloud balances. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableFeignClients(clients = OrdersClient.class)
    static class Shop {
        /** The client of Eureka uses this one. */
        @Bean
        @Primary
        @Scope("prototype")
        RestClient.Builder restClient() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder balancedRestClient() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder();
        }

        @Bean
        Page page(OrdersClient feign, @LoadBalanced RestClient.Builder rest, WebClient.Builder web) {
            return new Page(
                    feign,
                    rest.baseUrl("http://orders").build(),
                    web.baseUrl("http://orders").build());
        }
    }

    @RestController
    record Page(OrdersClient feign, RestClient rest, WebClient web) {
        @GetMapping("/feign")
        String withFeign() {
            return feign.order();
        }

        @GetMapping("/rest")
        String withRestClient() {
            return rest.get().uri("/order").retrieve().body(String.class);
        }

        @GetMapping("/web")
        String withWebClient() {
            return web.get().uri("/order").retrieve().bodyToMono(String.class).block();
        }
    }
}
