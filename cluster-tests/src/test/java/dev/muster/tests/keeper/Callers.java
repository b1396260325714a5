// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ServiceView;
import java.time.Duration;
import java.util.List;

/** Steady calls through nginx and through a view. Neither repeats a failed call. Not thread-safe. */
final class Callers implements AutoCloseable {
    private static final int PER_SECOND = 20;

    private final Traffic proxied;
    private final Traffic direct;
    private final int perSecond;

    private Callers(NginxProxy proxy, ServiceView view, String path, int perSecond) {
        proxy.awaitRoutes();
        await("the view has an instance").until(() -> !view.instances().isEmpty());
        this.proxied = Traffic.to(proxy.uri().resolve(path), perSecond);
        this.direct = Traffic.withoutRetries(view, path, perSecond);
        this.perSecond = perSecond;
    }

    static Callers fast(NginxProxy proxy, ServiceView view) {
        return new Callers(proxy, view, "/", PER_SECOND);
    }

    /** Begins a call of 5 s each second, so that some begin before a switch and outlast the default drain. */
    static Callers slow(NginxProxy proxy, ServiceView view) {
        return new Callers(proxy, view, "/slow", 1);
    }

    /** Waits for as many further answers as the callers get in this time. */
    void awaitAnswersOf(Duration time) {
        direct.awaitMore(Math.toIntExact(perSecond * time.toSeconds()));
    }

    /** Waits for further answers, ends the calls, and asserts that all have succeeded. */
    void assertNoneFailed() throws InterruptedException {
        for (Traffic traffic : List.of(proxied, direct)) {
            traffic.awaitMore(Math.max(1, perSecond / 4));
        }
        proxied.finish();
        direct.finish();
        assertThat(proxied.failures()).as("failed calls through nginx").isEmpty();
        assertThat(direct.failures()).as("failed calls through the view").isEmpty();
    }

    @Override
    public void close() {
        proxied.close();
        direct.close();
    }
}
