// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** A test program that acquires a lock and holds it until it is lost. Prints {@code HELD token}, {@code LOST held} and {@code RELEASED}. */
public final class HoldLock {
    private HoldLock() {}

    /** Arguments: the endpoints, separated by commas, the name of the lock, and its ttl in milliseconds. */
    public static void main(String[] arguments) throws InterruptedException {
        MusterClient client = MusterClient.connect(arguments[0].split(",", -1));
        MusterLock lock = client.lock(LockRequest.of(arguments[1])
                .maxWait(Duration.ofSeconds(30))
                .ttl(Duration.ofMillis(Long.parseLong(arguments[2]))));
        System.out.println("HELD " + lock.token());
        CountDownLatch lost = new CountDownLatch(1);
        lock.onLost(lost::countDown);
        lost.await();
        System.out.println("LOST " + lock.isHeld());
        lock.close();
        System.out.println("RELEASED");
        new CountDownLatch(1).await();
    }
}
