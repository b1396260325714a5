// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

/** What a {@link HeapTrimmer} needs from the garbage collector. */
interface ShrinkableHeap {
    /** The bytes of all objects that were created since the start. */
    long allocatedBytes();

    /** The bytes of the objects in the heap, including garbage. */
    long usedBytes();

    /** The bytes that the heap has taken from the operating system. */
    long committedBytes();

    /** The number of collections since the start. */
    long collections();

    /** Makes the collector compact the heap in short steps, and release free space, until {@link #stopShrinking}. */
    void startShrinking();

    /** Restores the normal behaviour of the collector. */
    void stopShrinking();
}
