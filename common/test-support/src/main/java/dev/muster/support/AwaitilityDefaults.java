// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Configures Awaitility before the first test: a wait checks its condition at once, and then every 10 ms. A wait with a
 * costly condition names its own interval. A module can set another one with {@code muster.await.pollMillis} in its
 * {@code junit-platform.properties}. JUnit finds this class as a service. Stateless.
 */
public final class AwaitilityDefaults implements TestExecutionListener {
    /** Only ends a test that hangs. A test that checks a promised time names its own limit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 10;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        long pollMillis = plan.getConfigurationParameters()
                .get("muster.await.pollMillis", Long::parseLong)
                .orElse(POLL_MILLIS);
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(pollMillis));
    }
}
