// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.LockRequest;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the names that ShedLock and Spring Integration get for their keys. */
final class LockNames {
    private LockNames() {}

    static Set<String> names() {
        return Stream.of(
                        "report",
                        "Report",
                        "nightly report",
                        "a/b",
                        "a..b",
                        "order:4711",
                        "Zürich",
                        "",
                        "x".repeat(200))
                .map(key -> "'" + key + "' is " + LockRequest.of("billing", key).name())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
