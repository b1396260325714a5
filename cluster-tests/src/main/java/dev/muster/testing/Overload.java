// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Child;

/**
 * The effect of an overloaded machine on a node: the process is stopped for 0.5 to 1 s and runs for 0.2 s, again and again.
 * Stateless.
 */
public final class Overload {
    private static final String LOOP =
            "while kill -STOP %1$d && sleep 0.$((500 + RANDOM %% 500)) && kill -CONT %1$d; do"
                    + " sleep 0.2; done 2>/dev/null";

    private Overload() {}

    /** Begins the overload of a node. {@link TestCluster#heal} ends it. */
    public static void begin(TestNode node) {
        Child loop = Child.of("bash", "-c", LOOP.formatted(node.pid())).start(node.log());
        node.allowExit(() -> {
            loop.kill();
            node.resume();
        });
    }
}
