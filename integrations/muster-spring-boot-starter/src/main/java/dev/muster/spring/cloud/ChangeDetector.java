// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a callback when a value differs from the one that its readers have seen. Changes before the first read are not reported. For
 * example, the arrival of the first instance list is no change if the reader waited for it, but is a change if a reader has already
 * continued without the list. Thread-safe.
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

    /**
     * Records the current value as the one that readers have seen, if this is the first read. A reader calls this after it has stopped
     * waiting for the value, and before it reads the value.
     */
    void beforeRead() {
        if (known == null) {
            synchronized (this) {
                if (known == null) {
                    known = value.get();
                }
            }
        }
    }

    /** Runs the callback if readers have seen a different value. The writer calls this after each write. */
    synchronized void afterWrite() {
        T before = known;
        T now = value.get();
        if (before != null && !isSame.test(before, now)) {
            known = now;
            onChange.run();
        }
    }
}
