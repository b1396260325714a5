// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.muster.core.access.RequestDefinitions;
import dev.muster.v1.Permission;
import dev.muster.v1.Request;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request without a definition fails with an exception that names the missing entry. */
final class RequestDefinitionsTest {
    @Test
    void everyMethodOfTheClientPortHasADefinition() {
        try (TestNode node = TestNode.leader()) {
            List<MethodDescriptor> methods = node.server.services().methods().getServices().stream()
                    .map(service -> service.getServiceDescriptor().getSchemaDescriptor())
                    .map(schema -> ((ProtoServiceDescriptorSupplier) schema).getServiceDescriptor())
                    .filter(service -> service.getFullName().startsWith("muster."))
                    .map(ServiceDescriptor::getMethods)
                    .flatMap(List::stream)
                    .toList();

            assertThat(methods).hasSizeGreaterThan(30);
            for (MethodDescriptor method : methods) {
                assertThat(RequestDefinitions.of(method.getInputType()).permission() == Permission.PERMISSION_NODE)
                        .as("only nodes may call " + method.getFullName())
                        .isEqualTo(method.getFullName().startsWith("muster.internal."));
            }
        }
    }

    @Test
    void everyRequestOfASessionHasADefinition() {
        List<FieldDescriptor> calls = Request.getDescriptor().getOneofs().get(0).getFields();

        assertThat(calls)
                .hasSizeGreaterThan(10)
                .allSatisfy(call -> assertThat(
                                RequestDefinitions.of(call.getMessageType()).type())
                        .isNotNull());
    }
}
