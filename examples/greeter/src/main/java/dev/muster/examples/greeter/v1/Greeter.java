// SPDX-License-Identifier: Apache-2.0
package dev.muster.examples.greeter.v1;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Version 1 of the service of the tutorial. It leaks memory once its reports are switched on. */
@SpringBootApplication
@EnableScheduling
@RestController
public class Greeter {
    private static final int REPORT_BYTES = 50_000;

    /** The leak: no report is ever removed. */
    private static final List<byte[]> REPORTS = new CopyOnWriteArrayList<>();

    private volatile boolean writesReports;

    public static void main(String[] arguments) {
        SpringApplication.run(Greeter.class, arguments);
    }

    @GetMapping("/")
    String greet() {
        return "Hello from version 1\n";
    }

    @PostMapping("/reports")
    String startReports() {
        writesReports = true;
        return "Writing ten reports a second\n";
    }

    @Scheduled(fixedRate = 100)
    void writeReport() {
        if (writesReports) {
            REPORTS.add(new byte[REPORT_BYTES]);
        }
    }
}
