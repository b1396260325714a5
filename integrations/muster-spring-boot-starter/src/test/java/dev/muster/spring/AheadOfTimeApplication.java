// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** An application that calls itself by name. Spring generates code for it, which needs a class that is not inside another. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class AheadOfTimeApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(AheadOfTimeApplication.class, arguments);
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
        return new RestTemplate();
    }

    @RestController
    record Page(RestTemplate http) {
        @GetMapping("/name")
        String name() {
            return "the shop";
        }

        @GetMapping("/call")
        String call() {
            return http.getForObject("http://shop/name", String.class);
        }
    }
}
