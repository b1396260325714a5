// SPDX-License-Identifier: Apache-2.0
package dev.muster.tickets;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reads and inserts share the default pool of ten connections. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class TicketsApplication {
    private final Tickets tickets;

    TicketsApplication(Tickets tickets) {
        this.tickets = tickets;
    }

    /** Runs until the process is ended. */
    public static void main(String[] arguments) {
        SpringApplication.run(TicketsApplication.class, arguments);
    }

    @GetMapping("/count")
    long count() {
        return tickets.count();
    }

    @GetMapping("/insert")
    String insert() {
        return String.valueOf(tickets.save(new Ticket()).id);
    }
}
