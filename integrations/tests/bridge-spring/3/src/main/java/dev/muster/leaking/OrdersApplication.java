// SPDX-License-Identifier: Apache-2.0
package dev.muster.leaking;

import jakarta.servlet.http.HttpServletRequest;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** {@link Orders} in Spring Boot. The system property {@code orders.load} is the megabytes that its start needs. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public final class OrdersApplication {
    private final Orders orders = new Orders();

    OrdersApplication() {
        orders.load(Integer.getInteger("orders.load", 0));
    }

    /** Starts the application. */
    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    @GetMapping("/**")
    String answer(HttpServletRequest request) {
        return orders.answer(request.getRequestURI(), request.getQueryString());
    }
}
