// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeakPathTest {
    private final Holder heap = new Holder();

    /** Each step is {@code OBJECTS:REFERENCE:CLASS}. The last one has the bytes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a.App.RECENT     | 1:static a.App.RECENT:java.util.HashMap, 900::a.Audit, 900:lines:java.util.ArrayList, 9000::byte[]
        a.Audit.recent   | 1:static b.Boot.HOOK:b.Hook, 1:beans:java.util.HashMap, 1::a.Audit, 1:recent:java.util.ArrayList, 900::byte[]
        a.Audit.recent   | 1:static b.Boot.ALL:java.util.HashSet, 40::b.Listener, 1:bean:a.Audit, 1:recent:java.util.ArrayList, 900::byte[]
        a.App.CONTEXT    | 1:static a.App.CONTEXT:java.lang.ThreadLocal, 3:value in a thread:java.util.ArrayList, 900::byte[]
        a.App.CONTEXT    | 1:static a.App.CONTEXT:java.lang.ThreadLocal, 200:value in a thread:a.Request, 200:body:byte[]
        a.Log.text       | 1:static a.App.LOG:a.Log, 1:text:java.lang.StringBuilder, 1:value:byte[]
        a.App.HEAD       | 1:static a.App.HEAD:a.Node, 1:next:a.Node, 900:next:a.Node
        a.Worker.seen    | 200:thread:a.Worker, 200:seen:java.util.HashSet, 9000::java.lang.String
        thread           | 1:thread:java.lang.Thread, 1:target:java.util.ArrayList, 900::byte[]
        """)
    void namesTheFieldOfTheProgramBelowWhichTheObjectsMultiply(String field, String path) {
        heap.add("static a.Other.SMALL", "byte[]", 1_000);
        List<String> steps = List.of(path.split(", ", -1));
        Holder last = heap;
        for (int i = 0; i < steps.size(); i++) {
            String[] parts = steps.get(i).split(":", -1);
            Holder parent = last;
            int objects = Integer.parseInt(parts[0]);
            for (int object = 0; object < objects; object++) {
                last = parent.add(parts[1], parts[2], i == steps.size() - 1 ? 9_000_000 / objects : 16);
            }
        }

        assertThat(LeakPath.of(heap).orElseThrow().field()).isEqualTo(field);
    }

    @Test
    void neitherManySmallHoldersNorGarbageAreALeak() {
        for (int i = 0; i < 20; i++) {
            heap.add("static a.App.FIELD" + i, "byte[]", 1_000);
        }
        heap.add(Holder.NO_STRONG_PATH, "", 30_000);

        assertThat(LeakPath.of(heap)).isEmpty();
    }
}
