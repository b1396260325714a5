// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import dev.muster.support.SampleDump;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Heap dumps, from their bytes to their holders. */
final class HeapDumpFuzzTest implements FuzzTarget {
    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(Parser.ofBytes(
                        "hprof",
                        bytes -> !HolderSearch.analyse(() -> new ByteArrayInputStream(bytes), 64 << 20)
                                .descendants(0)
                                .isEmpty())
                .refusingWith(DumpException.class)
                .sample(SampleDump.of("ALL", 5))
                .sample(SampleDump.gzip(SampleDump.of("ALL", 1))));
    }
}
