// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SlowDiskCheckTest {
    private final List<String> reports = new ArrayList<>();
    private int ownMillis = 300;
    private final SlowDiskCheck check = new SlowDiskCheck(() -> ownMillis, reports::add);

    @Test
    void theSuccessorsAreTheMuchFasterDisksInOrder() {
        Map<String, Integer> members = Map.of("n2", 5, "n3", 4, "n4", 0, "n5", 76);
        check.check(true, members);

        assertThat(successors(members)).contains(List.of("n3", "n2"));
        assertThat(reports)
                .containsExactly("HOST_GREY: the disk needs 300 ms for a small write, and that of n3 needs 4 ms");
    }

    @Test
    void noNodeIsAtFaultWhereAllDisksAreSlow() {
        assertThat(successors(Map.of("n2", 76, "n3", 280))).isEmpty();
    }

    @Test
    void diskThatWasSlowLatelyIsNotFast() {
        check.check(false, Map.of("n2", 300, "n3", 280));
        for (int i = 0; i < SlowDiskCheck.MEMORY; i++) {
            assertThat(successors(Map.of("n2", 5, "n3", 5))).isEmpty();
        }
        for (int i = 0; i < SlowDiskCheck.MEMORY; i++) {
            check.check(true, Map.of("n2", 5, "n3", 6));
        }

        assertThat(successors(Map.of("n2", 5, "n3", 6))).contains(List.of("n2", "n3"));
    }

    @Test
    void followerWithASlowDiskIsUnfitButReportsNothing() {
        assertThat(check.check(false, Map.of("n2", 5))).isPresent();
        assertThat(reports).isEmpty();
    }

    @Test
    void diskThatIsFastEnoughIsNoFault() {
        ownMillis = SlowDiskCheck.SLOW_MILLIS - 1;
        assertThat(successors(Map.of("n2", 1))).isEmpty();
    }

    @Test
    void whatIsNotKnownIsNoEvidence() {
        assertThat(successors(Map.of("n2", 0))).isEmpty();
        assertThat(successors(Map.of())).isEmpty();
        ownMillis = 0;
        assertThat(successors(Map.of("n2", 1))).isEmpty();
    }

    private Optional<List<String>> successors(Map<String, Integer> members) {
        return check.check(true, members).flatMap(Evidence::successors);
    }
}
