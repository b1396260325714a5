// SPDX-License-Identifier: Apache-2.0
package dev.muster.quickstart;

import dev.muster.client.Change;
import dev.muster.client.Explanation;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Registers a web server with a health check, stops it, and prints what the registry says. Needs a checker. Stateless. */
final class CheckedServer {
    private static final String SERVICE = "legacy";
    private static final String CHECK = "{\"http\": \"web\", \"every\": \"1s\"}";
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 100;

    private CheckedServer() {}

    static void show(MusterClient client) throws IOException, InterruptedException, TimeoutException {
        ServiceInstance instance = ServiceInstance.of(SERVICE, "legacy-1")
                .status(InstanceStatus.STARTING)
                .metadata("muster.check", CHECK);
        try (Greeter server = Greeter.start()) {
            client.writeDirect(Change.register(instance.endpoint(server.endpoint())));
            System.err.println("  legacy-1 has the check " + CHECK);
            await(client, Explanation.Reason.SERVING);
        }
        System.err.println("  the server is stopped");
        await(client, Explanation.Reason.DOWN);
        client.writeDirect(Change.deregister(instance.key()));
    }

    private static void await(MusterClient client, Explanation.Reason reason)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        while (true) {
            Explanation now = client.explain(LookupQuery.of(SERVICE).id("legacy-1"))
                    .instances()
                    .get(0);
            long nanos = System.nanoTime() - start;
            if (now.reason() == reason) {
                System.err.printf("  %d ms later %s%n", TimeUnit.NANOSECONDS.toMillis(nanos), now.text());
                return;
            }
            if (nanos > TIMEOUT_NANOS) {
                throw new TimeoutException(now.text() + "; see checker/log in the folder of the cluster");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
