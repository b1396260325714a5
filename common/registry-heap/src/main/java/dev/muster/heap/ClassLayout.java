// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.util.List;

/**
 * What the objects of one class have in common. Immutable.
 *
 * @param references the fields with references in the order of the dump, inherited ones included; none for an array
 * @param heapBytes the size of all fields
 */
record ClassLayout(String className, List<Slot> references, long heapBytes) {
    /**
     * A field with a reference.
     *
     * @param offset its position among the fields in the dump
     * @param isStrong whether it keeps its target alive
     */
    record Slot(String name, long offset, boolean isStrong) {}
}
