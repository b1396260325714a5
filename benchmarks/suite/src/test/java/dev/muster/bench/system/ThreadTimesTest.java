// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThreadTimesTest {
    @TempDir
    private Path folder;

    @Test
    void shareOfTheCompilersCountsBothAndIsZeroWithoutCpuTime() {
        List<ThreadTimes.Usage> threads = List.of(
                new ThreadTimes.Usage("C1 compiler", 0.5, 1),
                new ThreadTimes.Usage("C2 compiler", 1.5, 1),
                new ThreadTimes.Usage("worker-#", 6, 1));

        assertThat(ThreadTimes.compilerPercent(threads)).isEqualTo(25);
        assertThat(ThreadTimes.compilerPercent(List.of())).isZero();
    }

    @Test
    void sumsByKindAndSubtractsNothingForThreadsThatHaveEnded() throws IOException {
        thread("before", 1, "port-1", 5, 50);
        thread("before", 2, "port-2", 9, 90);
        thread("before", 3, "C2 CompilerThre", 1, 10);
        thread("before", 4, "asleep", 7, 70);
        thread("after", 1, "port-1", 6, 55);
        thread("after", 3, "C2 CompilerThre", 5, 12);
        thread("after", 4, "asleep", 7, 70);
        thread("after", 5, "port-13", 2, 20);

        assertThat(ThreadTimes.read(folder.resolve("after")).since(ThreadTimes.read(folder.resolve("before"))))
                .containsExactly(new ThreadTimes.Usage("C2 compiler", 4, 2), new ThreadTimes.Usage("port-#", 3, 25));
    }

    private void thread(String reading, int id, String name, int seconds, int runs) throws IOException {
        Path thread = Files.createDirectories(folder.resolve(reading).resolve(Integer.toString(id)));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), seconds + "000000000 123 " + runs + "\n");
    }
}
