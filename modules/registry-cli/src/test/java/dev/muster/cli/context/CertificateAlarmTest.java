// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class CertificateAlarmTest {
    @Test
    void eachExpiryDuringTheCommandIsReportedOnce() {
        Queue<String> problems = new ArrayDeque<>(List.of("at the start", "", "first", "first", "", "second"));
        Queue<Runnable> timer = new ArrayDeque<>();
        List<String> warnings = new ArrayList<>();
        timer.add(new CertificateAlarm(
                () -> Optional.of(problems.remove()).filter(text -> !text.isEmpty()), warnings::add, timer::add));

        while (!problems.isEmpty()) {
            timer.remove().run();
        }

        assertThat(warnings).containsExactly("first", "second");
    }
}
