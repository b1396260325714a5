// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.muster.keeper.heap.LeakDetector;
import dev.muster.keeper.process.Exit;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ErrorLedgerTest {
    private static final String ERROR = "java.lang.OutOfMemoryError: Java heap space";

    private long millis;
    private ErrorLedger ledger = ledger(ReportedErrorPosition.NONE);

    @Test
    void errorFromTheLogIsNotRepeatedByTheCountersOfALaterWatch() {
        log();
        MemoryWatchResult first = hang();
        assertThat(first.errors()).hasSize(1);
        ledger = ledger(new Gson().fromJson(new Gson().toJson(first.mark()), ReportedErrorPosition.class));
        answer(1, 1);
        assertThat(hang().errors()).isEmpty();
        answer(1, 2);
        assertThat(hang().errors()).hasSize(1);
    }

    @Test
    void countedErrorIsNotRepeatedByItsTrace() {
        answer(1, 1);
        assertThat(take().mark()).as("the mark before the report").isEqualTo(ReportedErrorPosition.NONE);
        assertThat(hang().errors()).hasSize(1);
        millis += 1000;
        log();
        assertThat(hang().errors()).isEmpty();
    }

    @Test
    void errorThatTheJvmDeniesDoesNotExplainALaterHang() {
        log();
        answer(0, 0);
        assertThat(hang())
                .isEqualTo(new MemoryWatchResult(JvmFacts.NONE, List.of(), ReportedErrorPosition.NONE, false));
    }

    @Test
    void leakIsRepeatedEveryThirtySeconds() {
        int reports = 0;
        for (millis = 0; millis < 90_000; millis += 500) {
            ledger.reportLeak(new LeakDetector.Leak("grew", false), () -> "");
            reports += take().errors().size();
        }
        assertThat(reports).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # before the error, full collections, age in seconds, exit code, result
            Terminating due to,         2,  0,   3, true
            '#',                        2,  0, 137, true
            Exception in thread "main", 2,  0,   1, true
            Exception in thread "main", 0,  0,   1, false
            Exception in thread "main", 2, 20,   1, false
            Caused by:,                 1,  0,   1, true
            Caused by:,                 1,  0,   0, false
            Caused by:,                 2,  0, 143, false
            the server answered,        1,  0,   1, false
            """)
    void exitIsExplainedOnlyByARecentErrorOfTheJvm(
            String before, long collections, long age, int code, boolean expected) {
        LoggedError error =
                new LoggedError(ErrorTrace.in(before + " " + ERROR).get(0), 0, OptionalLong.of(collections));
        assertThat(error.explainsExit(Exit.ofChild(code, false), true, age * 1000))
                .isEqualTo(expected);
    }

    private ErrorLedger ledger(ReportedErrorPosition mark) {
        return new ErrorLedger(mark, InstantSource.fixed(Instant.EPOCH), () -> millis);
    }

    private void log() {
        ledger.logged(ErrorTrace.in(ERROR), OptionalLong.empty(), new LogPosition(44, 1));
    }

    private void answer(long added, long total) {
        MemoryProbe.Thrown thrown =
                new MemoryProbe.Thrown(MemoryErrorKind.HEAP, added, Instant.EPOCH, Optional.empty());
        ledger.answered(
                new MemoryProbe.Answer(
                        added == 0 ? List.of() : List.of(thrown), Optional.of(new ErrorCounts(total, 0, 0, 0))),
                millis);
    }

    private MemoryWatchResult hang() {
        ledger.reportConfirmed(Map.of(), () -> "");
        ledger.reportLogged(LoggedError::explainsHang, "log", () -> "");
        return take();
    }

    private MemoryWatchResult take() {
        return ledger.take(() -> JvmFacts.NONE, false);
    }
}
