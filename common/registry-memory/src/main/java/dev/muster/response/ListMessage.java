// SPDX-License-Identifier: Apache-2.0
package dev.muster.response;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;

/**
 * A message with a list that can be as long as a service. It refers to the immutable state instead of containing a copy. The protobuf
 * format allows this: the fields of a message may come in any order. Immutable.
 *
 * @param head the message without the list
 * @param field the number of the list in {@code head}
 * @param envelope the numbers of the fields that lead from the sent message to {@code head}; empty if that is sent itself
 */
public record ListMessage(Message head, int field, ListElements elements, List<Integer> envelope) implements Payload {
    /** Copies the list. */
    public ListMessage {
        envelope = List.copyOf(envelope);
    }

    public ListMessage(Message head, int field, ListElements elements) {
        this(head, field, elements, List.of());
    }

    /** Wraps this message in an outer message that has only the field with this number. */
    public ListMessage in(int outerField) {
        return new ListMessage(
                head,
                field,
                elements,
                ImmutableList.<Integer>builder()
                        .add(outerField)
                        .addAll(envelope)
                        .build());
    }

    @Override
    public int size() {
        return sizeAt(0);
    }

    private int sizeAt(int depth) {
        if (depth == envelope.size()) {
            return head.getSerializedSize()
                    + elements.count() * CodedOutputStream.computeTagSize(field)
                    + elements.size();
        }
        int inner = sizeAt(depth + 1);
        return CodedOutputStream.computeTagSize(envelope.get(depth))
                + CodedOutputStream.computeUInt32SizeNoTag(inner)
                + inner;
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
        for (int depth = 0; depth < envelope.size(); depth++) {
            out.writeTag(envelope.get(depth), WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(sizeAt(depth + 1));
        }
        head.writeTo(out);
        for (int i = 0; i < elements.count(); i++) {
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            elements.writeDelimitedTo(i, out);
        }
    }
}
