// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import dev.muster.client.MusterClient;
import dev.muster.testing.KeeperHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Units with Spring Boot whose first process leaks, for the tests of other packages. Stateless. */
public final class LeakingSpring {
    private LeakingSpring() {}

    /** The service has the name of the unit. {@code place} is "bean", "static" or "thread". */
    public static void define(KeeperHost host, String unit, String place) throws IOException {
        RealProgram.SPRING.define(
                new KeptUnit(host, unit), unit, 17, "-Xmx96m -XX:+UseG1GC -Dorders.place=" + place, "drain: 500ms");
    }

    /** Starts the leaks, and calls the units while {@code wait} runs. */
    public static void leakUntil(KeeperHost host, MusterClient client, List<String> units, Runnable wait) {
        List<Traffic> calls = new ArrayList<>();
        try {
            units.forEach(unit -> new KeptUnit(host, unit).awaitReady());
            for (String unit : units) {
                calls.add(Traffic.through(client.view(unit), 10));
                new KeptUnit(host, unit).get("/leak?60");
            }
            wait.run();
        } finally {
            calls.forEach(Traffic::close);
        }
    }
}
