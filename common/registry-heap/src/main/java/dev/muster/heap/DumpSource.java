// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.io.IOException;
import java.io.InputStream;

/** The bytes of a heap dump, plain or compressed with gzip. They are read three times. */
@FunctionalInterface
public interface DumpSource {
    InputStream open() throws IOException;
}
