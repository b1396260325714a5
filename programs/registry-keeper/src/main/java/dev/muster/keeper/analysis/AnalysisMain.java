// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.analysis;

import dev.muster.heap.HolderSearch;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The process of {@link DumpAnalyzer}. Reads a dump from standard input, and prints a {@link Finding} or the reason of a failure. */
final class AnalysisMain {
    private AnalysisMain() {}

    public static void main(String[] arguments) throws IOException {
        // Exit with the keeper, because only the keeper enforces the time limit.
        ProcessHandle.current().parent().ifPresent(keeper -> {
            var _ = keeper.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
        volunteerForOomKiller();
        FileInputStream dump = new FileInputStream(FileDescriptor.in);
        try {
            Finding finding = Finding.of(HolderSearch.analyse(
                    () -> rewound(dump), Runtime.getRuntime().maxMemory()));
            exit(0, finding.toJson());
        } catch (IOException e) {
            exit(1, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Rewinds the dump, and returns a stream whose {@code close} does nothing, because this unprivileged process could not open the
     * dump file again.
     */
    private static InputStream rewound(FileInputStream dump) throws IOException {
        dump.getChannel().position(0);
        return new FilterInputStream(dump) {
            @Override
            public void close() {}
        };
    }

    private static void volunteerForOomKiller() {
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000");
        } catch (IOException e) {
            // Ignored: the maximum heap size still limits the memory of this process.
        }
    }

    private static void exit(int code, String output) {
        System.out.writeBytes(output.getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        System.exit(code);
    }
}
