// SPDX-License-Identifier: Apache-2.0
package dev.muster.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Compares the schema with its recorded version in {@code src/test/resources/baseline.desc}.
 *
 * <p>{@code ./mvnw -pl proto test -Dproto.baseline.update=true} records additions. It fails for incompatible changes.
 * Only a call between nodes that the previous release does not need may be removed, by deleting the file first.
 */
final class SchemaCompatibilityTest {
    private static final String UPDATE = "proto.baseline.update";
    private static final Path BASELINE = Path.of("src/test/resources/baseline.desc");

    @Test
    void nothingRecordedIsChangedOrRemoved() throws IOException {
        FileDescriptorSet schema = Schema.set();
        if (Files.exists(BASELINE)) {
            assertThat(SchemaCompatibility.problems(baseline(), schema)).isEmpty();
        }
        if (Boolean.getBoolean(UPDATE)) {
            Files.write(BASELINE, schema.toByteArray());
        }
        assertThat(SchemaCompatibility.problems(schema, baseline()))
                .as("not recorded yet, and so not protected; record with -D" + UPDATE + "=true")
                .isEmpty();
    }

    @Test
    void everyKindOfBreakIsNamed() {
        assertThat(afterChangingRequest(request -> request.removeField(0)))
                .containsExactly("muster.v1.DeregisterRequest, field 1: removed (expected: muster.v1.InstanceKey key)");
        assertThat(afterChangingRequest(
                        request -> request.setField(1, incarnation(request).setName("version"))))
                .containsExactly("muster.v1.DeregisterRequest, field 2: uint64 version (expected: uint64 incarnation)");
        assertThat(afterChangingRequest(request ->
                        request.setField(1, incarnation(request).setType(FieldDescriptorProto.Type.TYPE_FIXED64))))
                .containsExactly(
                        "muster.v1.DeregisterRequest, field 2: fixed64 incarnation (expected: uint64 incarnation)");
        assertThat(afterChangingRequest(
                        request -> request.setField(1, incarnation(request).setNumber(3))))
                .containsExactly("muster.v1.DeregisterRequest, field 2: removed (expected: uint64 incarnation)");
        assertThat(afterChangingRequest(request -> request.setName("RemoveRequest")))
                .containsExactly("message muster.v1.DeregisterRequest: removed");
    }

    @Test
    void anAddedFieldIsCompatible() {
        assertThat(afterChangingRequest(request -> request.addField(
                        FieldDescriptorProto.newBuilder().setName("note").setNumber(9))))
                .isEmpty();
    }

    private static FieldDescriptorProto.Builder incarnation(DescriptorProto.Builder request) {
        return request.getField(1).toBuilder();
    }

    /** Changes the message DeregisterRequest and returns the problems that the comparison finds. */
    private static List<String> afterChangingRequest(Consumer<DescriptorProto.Builder> change) {
        FileDescriptorSet.Builder changed = Schema.set().toBuilder();
        for (FileDescriptorProto.Builder file : changed.getFileBuilderList()) {
            for (DescriptorProto.Builder message : file.getMessageTypeBuilderList()) {
                if (message.getName().equals("DeregisterRequest")) {
                    change.accept(message);
                }
            }
        }
        return SchemaCompatibility.problems(Schema.set(), changed.build());
    }

    private static FileDescriptorSet baseline() throws IOException {
        try (InputStream in = Files.newInputStream(BASELINE)) {
            return FileDescriptorSet.parseFrom(in);
        }
    }
}
