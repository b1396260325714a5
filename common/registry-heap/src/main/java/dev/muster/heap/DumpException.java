// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.io.IOException;

/** A heap dump that cannot be analysed. The message says why, and contains nothing of the dump but numbers. */
public final class DumpException extends IOException {
    private static final long serialVersionUID = 1L;

    DumpException(String message) {
        super(message);
    }

    static DumpException damaged(String finding) {
        return new DumpException("the heap dump is damaged: " + finding + "; use another dump");
    }
}
