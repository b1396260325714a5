// SPDX-License-Identifier: Apache-2.0
package dev.muster.examples.greeter.v2;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Version 2 of the service of the tutorial, without the reports that leaked. */
@SpringBootApplication
@RestController
public class Greeter {
    public static void main(String[] arguments) {
        SpringApplication.run(Greeter.class, arguments);
    }

    @GetMapping("/")
    String greet() {
        return "Hello from version 2\n";
    }
}
