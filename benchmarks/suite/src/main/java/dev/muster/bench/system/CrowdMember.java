// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process of a {@link Crowd}. It reads one {@link Order} from each line of a connection, and answers with the number of failed
 * attempts or lost leases. It ends with the connection.
 */
public final class CrowdMember {
    /** The kinds of {@link Wave}, and the question for {@link Clients#lostLeases}. */
    enum Order {
        GRADUAL,
        SUDDEN,
        COUNT_LOST
    }

    private CrowdMember() {}

    /** The arguments: the port of the crowd, class and JSON of the factory, the number of the first client, and how many. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        // Closes only with the process, so that the log is complete when the crowd notices a failure.
        Socket crowd = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        Clients.Factory factory =
                new Gson().fromJson(arguments[2], Class.forName(arguments[1]).asSubclass(Clients.Factory.class));
        int count = Integer.parseInt(arguments[4]);
        serve(crowd, factory.create(Integer.parseInt(arguments[3]), count), count);
        // The threads of the clients would keep the process alive.
        System.exit(0);
    }

    /** Renews the leases of all clients, evenly distributed over the interval, until the process ends. */
    private static void startRenewals(Clients clients, int count) {
        AtomicLong turns = new AtomicLong();
        long step = Clients.RENEWAL_INTERVAL.toNanos() / Math.max(1, count);
        var _ = Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(
                        () -> clients.renew((int) (turns.getAndIncrement() % count)), step, step, TimeUnit.NANOSECONDS);
    }

    private static void serve(Socket crowd, Clients clients, int count) throws Exception {
        startRenewals(clients, count);
        BufferedReader orders =
                new BufferedReader(new InputStreamReader(crowd.getInputStream(), StandardCharsets.US_ASCII));
        for (String line = orders.readLine(); line != null; line = orders.readLine()) {
            int answer = switch (Order.valueOf(line)) {
                case GRADUAL -> Wave.gradual(clients, count);
                case SUDDEN -> Wave.sudden(clients, count);
                case COUNT_LOST -> clients.lostLeases();
            };
            crowd.getOutputStream().write((answer + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }
}
