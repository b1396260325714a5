// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.metrics.MetricsPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ScrapeCoalescerTest {
    private static final MetricsFormat TEXT = MetricsFormat.accepted("text/plain");

    private final Queue<Runnable> renderer = new ArrayDeque<>();
    private final List<CompletableFuture<?>> duringRendering = new ArrayList<>();
    private final ScrapeCoalescer scrapes = new ScrapeCoalescer(this::render, renderer::add);

    @Test
    void waitingRequestsShareAPageThatIsBegunAfterThem() {
        scrapes.next(TEXT).cancel(false);
        var same = scrapes.next(MetricsFormat.accepted("*/*"));
        var otherFormat = scrapes.next(MetricsFormat.OPEN_METRICS);

        renderer.remove().run();

        assertThat(same).isCompleted();
        assertThat(otherFormat).isNotDone();
        assertThat(duringRendering.get(0)).isNotDone();
    }

    private MetricsPage.Page render(MetricsFormat format) {
        duringRendering.add(scrapes.next(TEXT));
        return new MetricsPage.Page(format.name(), new byte[0]);
    }
}
