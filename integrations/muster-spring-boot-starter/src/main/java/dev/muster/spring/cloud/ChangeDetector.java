// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports when a value differs from the one that its readers got. So a first list is no change for a reader that has waited for
 * it, but it is one for a reader that had to go without it. Thread-safe.
 */
final class ChangeDetector<T> {
    private final Supplier<T> value;
    private final BiPredicate<T, T> isSame;
    private final Runnable onChange;

    /** The value at the first read or at the last report. */
    private volatile @Nullable T known;

    ChangeDetector(Supplier<T> value, BiPredicate<T, T> isSame, Runnable onChange) {
        this.value = value;
        this.isSame = isSame;
        this.onChange = onChange;
    }

    /** Readers call this when they have stopped waiting for the value, and before they read it. */
    void beforeRead() {
        if (known == null) {
            synchronized (this) {
                if (known == null) {
                    known = value.get();
                }
            }
        }
    }

    /** The writer calls this after each write. */
    synchronized void afterWrite() {
        T before = known;
        T now = value.get();
        if (before != null && !isSame.test(before, now)) {
            known = now;
            onChange.run();
        }
    }
}
