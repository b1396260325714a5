// SPDX-License-Identifier: Apache-2.0
package dev.muster.invoices;

import dev.muster.client.Keyspace;
import dev.muster.client.MusterClient;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.stream.LongStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Inserts rows steadily. A number on the standard input makes it discard all lower numbers of its reserve. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
public class InvoicesApplication {
    private final Invoices invoices;

    InvoicesApplication(Invoices invoices) {
        this.invoices = invoices;
    }

    /** Runs until the process is ended. */
    public static void main(String[] arguments) {
        Keyspace keyspace = SpringApplication.run(InvoicesApplication.class, arguments)
                .getBean(MusterClient.class)
                .keyspace("invoice");
        long lowest = new Scanner(System.in, StandardCharsets.UTF_8).nextLong();
        long discarded = LongStream.generate(keyspace::nextLong)
                .takeWhile(number -> number < lowest)
                .count();
        System.out.println("discarded " + discarded);
    }

    @Scheduled(fixedDelay = 50)
    void insert() {
        try {
            invoices.save(new Invoice());
        } catch (RuntimeException e) {
            System.out.println("insert failed: " + e);
        }
    }
}
