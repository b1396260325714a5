// SPDX-License-Identifier: Apache-2.0
package dev.muster.response;

import com.google.common.base.Suppliers;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import dev.muster.core.catalog.InstanceRecord;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The list of a {@link ListMessage}. Each element is created only for the moment in which it is written. Immutable. */
public interface ListElements {
    int count();

    Message get(int index);

    /** The total size of all encoded elements in bytes, including their length prefixes. */
    int size();

    void writeDelimitedTo(int index, CodedOutputStream out) throws IOException;

    /** The memory that the list needs beside the state of the registry. */
    long heldBytes();

    /** Returns a list of instances, which are written in their stored encoding. */
    static ListElements of(List<InstanceRecord> instances) {
        return new Instances(instances, sizeOf(instances), (long) Body.REFERENCE_BYTES * instances.size());
    }

    /** Returns the elements of a list that creates them on demand. */
    static ListElements of(List<? extends Message> messages, long heldBytes) {
        return new Messages(
                messages,
                Suppliers.memoize(() -> messages.stream()
                        .mapToInt(CodedOutputStream::computeMessageSizeNoTag)
                        .sum()),
                heldBytes);
    }

    /** Like {@link #of(List)} for instances that may not be in the present state. */
    static ListElements ofPast(List<InstanceRecord> instances) {
        return new Instances(
                instances,
                sizeOf(instances),
                instances.stream().mapToLong(InstanceRecord::heapBytes).sum());
    }

    private static int sizeOf(List<InstanceRecord> instances) {
        int size = 0;
        for (InstanceRecord instance : instances) {
            size += CodedOutputStream.computeUInt32SizeNoTag(instance.size()) + instance.size();
        }
        return size;
    }

    /** A list of instances, which are written in their stored encoding. */
    record Instances(List<InstanceRecord> instances, int size, long heldBytes) implements ListElements {
        @Override
        public int count() {
            return instances.size();
        }

        @Override
        public Message get(int index) {
            return instances.get(index).toInstance();
        }

        @Override
        public void writeDelimitedTo(int index, CodedOutputStream out) throws IOException {
            instances.get(index).writeDelimitedTo(out);
        }
    }

    /**
     * A list of messages that are created on demand. The size is computed lazily, because only gRPC needs it and computing it creates
     * every element.
     */
    record Messages(List<? extends Message> messages, Supplier<Integer> sizeOnDemand, long heldBytes)
            implements ListElements {
        @Override
        public int count() {
            return messages.size();
        }

        @Override
        public Message get(int index) {
            return messages.get(index);
        }

        @Override
        public int size() {
            return sizeOnDemand.get();
        }

        @Override
        public void writeDelimitedTo(int index, CodedOutputStream out) throws IOException {
            out.writeMessageNoTag(messages.get(index));
        }
    }
}
