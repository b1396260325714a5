// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.replica.Statuses;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DenialLogTest {
    private final FakeEventLoop loop = new FakeEventLoop();
    private final List<String> reports = new ArrayList<>();
    private final DenialLog log = DenialLog.start(loop, reports::add, new NodeMetrics("1.0-test").calls());

    @Test
    void manyDenialsBecomeOneReportPerMinute() {
        for (int i = 0; i < 1_000; i++) {
            deny("10.0.0." + i % 50, Reason.REASON_PERMISSION_DENIED);
        }
        loop.advance(Duration.ofMinutes(1));
        assertThat(reports)
                .singleElement()
                .asString()
                .startsWith("denied 1000 requests, for example 10.0.0.0: no permission (20); ")
                .doesNotContain("10.0.0.5:");

        loop.advance(Duration.ofMinutes(1));
        assertThat(reports).hasSize(1);
    }

    @Test
    void otherErrorsAreNoDenials() {
        deny("10.0.0.1", Reason.REASON_NOT_FOUND);
        deny("10.0.0.2", Reason.REASON_UNAUTHENTICATED);
        loop.advance(Duration.ofMinutes(1));
        assertThat(reports).containsExactly("denied 1 request: 10.0.0.2: no permission (1)");
    }

    private void deny(String address, Reason reason) {
        log.add(address, Statuses.error(reason, "no permission; ask an operator"));
    }
}
