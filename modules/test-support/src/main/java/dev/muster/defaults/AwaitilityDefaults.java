// SPDX-License-Identifier: Apache-2.0
package dev.muster.defaults;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Configures Awaitility before the first test of a JVM. JUnit finds this class as a service. Stateless. */
public final class AwaitilityDefaults implements LauncherSessionListener {
    /** Only ends a test that hangs. A test that checks a promised time names its own limit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(TIMEOUT);
    }
}
