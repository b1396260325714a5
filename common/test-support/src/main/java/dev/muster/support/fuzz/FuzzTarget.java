// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import java.util.List;

/** The parsers that are fuzzed together. The search creates the target in another JVM, by its constructor without parameters. */
public interface FuzzTarget {
    /** Returns the parsers. The first byte of an input of the search is an index in this list, so add new ones at the end. */
    List<Parser> parsers() throws Exception;
}
