// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.muster.core.access.BuiltInRoles;
import dev.muster.core.access.RequestDefinitions;
import dev.muster.server.Hang;
import dev.muster.server.ReferenceTable;
import dev.muster.server.replica.Replicas;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.Error;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Compares all calls of the client port with the documented permissions, and calls each of them with different rights. */
final class AccessMatrixTest {
    private static final String PREFIX = "PERMISSION_";

    private final TestNode node = TestNode.leader();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void manualListsThePermissionOfEachCall() throws IOException {
        Map<Permission, TreeSet<String>> calls = new TreeMap<>();
        for (MethodDescriptor<?, ?> method : methods()) {
            calls.computeIfAbsent(permission(method), first -> new TreeSet<>())
                    .add("`"
                            + method.getFullMethodName().replaceAll(".*\\.", "").replace('/', '.') + "`");
        }
        ReferenceTable table = new ReferenceTable("Permission", "Calls");
        calls.forEach((permission, names) -> table.add("`" + name(permission) + "`", String.join(", ", names)));

        table.assertIsIn("roles.md", "The permission of each call");
    }

    @Test
    void manualListsTheBuiltInRoles() throws IOException {
        ReferenceTable table = new ReferenceTable("Role", "Rules");
        for (AccessRole role : BuiltInRoles.all()) {
            table.add(
                    "`" + role.getName() + "`",
                    role.getRulesList().stream().map(AccessMatrixTest::text).collect(joining("`, `", "`", "`")));
        }

        table.assertIsIn("roles.md", "Built-in roles");
    }

    /** A rule as {@code muster access set-role} takes it. */
    private static String text(AccessRule rule) {
        String permissions =
                rule.getPermissionsList().stream().map(AccessMatrixTest::name).collect(joining(","));
        return permissions + ":" + rule.getNamespace() + "/" + rule.getName();
    }

    private static String name(Permission permission) {
        return permission.name().substring(PREFIX.length()).toLowerCase(Locale.ROOT);
    }

    @Test
    void eachCallIsDeniedWithoutItsPermission() {
        node.registry().register(Replicas.register("x", "x", 0));
        AccessTest.principal(node, "admin", "admin-token", "operator");
        AccessTest.principal(node, "guest", "guest-token");
        AccessGrpc.newBlockingStub(node.channel)
                .change(ChangeAccessRequest.newBuilder()
                        .setSetPrincipal(Principal.newBuilder().setName("anonymous"))
                        .build());

        for (MethodDescriptor<?, ?> method : methods()) {
            if (method.getType().clientSendsOneMessage()) {
                Permission permission = permission(method);
                boolean forEveryone =
                        permission == Permission.PERMISSION_PUBLIC || permission == Permission.PERMISSION_NODE;
                assertThat(isDenied(method, ""))
                        .as("%s without a token", method.getFullMethodName())
                        .isNotEqualTo(forEveryone);
                assertThat(isDenied(method, "guest-token"))
                        .as("%s without a role", method.getFullMethodName())
                        .isNotEqualTo(forEveryone || permission == Permission.PERMISSION_CONNECT);
                assertThat(isDenied(method, "admin-token"))
                        .as("%s by an operator", method.getFullMethodName())
                        .isFalse();
            }
        }
    }

    @Test
    void anOperatorOfSomeNamesCannotAllowNewKeyspaces() {
        AccessGrpc.AccessBlockingStub access = AccessGrpc.newBlockingStub(node.channel);
        AccessRule.Builder rule = AccessRule.newBuilder()
                .addPermissions(Permission.PERMISSION_OPERATE)
                .setNamespace("*")
                .setName("x*");
        access.change(ChangeAccessRequest.newBuilder()
                .setSetRole(AccessRole.newBuilder().setName("team").addRules(rule))
                .build());
        AccessTest.principal(node, "member", "member-token", "team");
        access.change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous"))
                .build());

        assertThat(isDenied(KeyspacesGrpc.getRetireMethod(), "member-token")).isFalse();
        assertThat(isDenied(KeyspacesGrpc.getAllowNewMethod(), "member-token")).isTrue();
    }

    private List<MethodDescriptor<?, ?>> methods() {
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        node.server.services().methods().getServices().stream()
                .filter(service -> service.getServiceDescriptor().getName().startsWith("muster."))
                .forEach(service -> service.getMethods().forEach(method -> methods.add(method.getMethodDescriptor())));
        assertThat(methods).hasSizeGreaterThan(30);
        return methods;
    }

    private static Permission permission(MethodDescriptor<?, ?> method) {
        return RequestDefinitions.of(schema(method).getInputType()).permission();
    }

    private static com.google.protobuf.Descriptors.MethodDescriptor schema(MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
    }

    private <Q, R> boolean isDenied(MethodDescriptor<Q, R> method, String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Authenticator.AUTHORIZATION, "Bearer " + token);
        }
        var channel = ClientInterceptors.intercept(node.channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        try {
            var responses = ClientCalls.blockingServerStreamingCall(
                    channel,
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS),
                    request(method));
            var _ = responses.hasNext();
            return false;
        } catch (StatusRuntimeException failure) {
            Optional<Error> error = ErrorStatus.error(failure);
            return error.isPresent() && error.get().getReason() == Reason.REASON_PERMISSION_DENIED;
        }
    }

    /** Returns a request for the service, the keyspace or whatever has the name "x". */
    // Justification: the type of the request belongs to the method.
    @SuppressWarnings("unchecked")
    private static <Q> Q request(MethodDescriptor<Q, ?> method) {
        Message.Builder request =
                RequestDefinitions.of(schema(method).getInputType()).type().newBuilderForType();
        fill(request, 0);
        return (Q) request.build();
    }

    private static void fill(Message.Builder message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isFree = field.getContainingOneof() == null || !message.hasOneof(field.getContainingOneof());
            if (field.isRepeated() || !isFree) {
                continue;
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
                message.setField(field, "x");
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth < 3) {
                fill(message.getFieldBuilder(field), depth + 1);
            }
        }
    }
}
