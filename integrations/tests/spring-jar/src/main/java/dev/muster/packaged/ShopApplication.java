// SPDX-License-Identifier: Apache-2.0
package dev.muster.packaged;

import dev.muster.client.MusterClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Calls the registry, although it has no property for nodes or credentials. */
@SpringBootApplication
@RestController
public class ShopApplication {
    private final MusterClient muster;

    ShopApplication(MusterClient muster) {
        this.muster = muster;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    /** Answers with the number of its own instances and a new invoice number. */
    @GetMapping("/order")
    String order() {
        return muster.lookup("shop").instances().size() + " "
                + muster.keyspace("invoice").nextLong();
    }

    /** The same lookup with a plain client. */
    @GetMapping("/plain")
    String plain() {
        try (MusterClient client = MusterClient.builder().environment().connect()) {
            return Integer.toString(client.lookup("shop").instances().size());
        }
    }
}
