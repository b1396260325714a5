// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.metrics.CallMetrics;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.FleetGrpc;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.ProblemsGrpc;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.SessionsGrpc;
import dev.muster.v1.WatchGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records metrics for the client port: the number of all calls, and the duration of unary ones. The set of methods is
 * fixed, so that no client can create new time series. Calls of all other methods, such as health checks, are counted
 * together as "other". Thread-safe.
 */
final class CallTracer extends ServerStreamTracer.Factory {
    static final List<ServiceDescriptor> SERVICES = List.of(
            RegistryGrpc.getServiceDescriptor(),
            FleetGrpc.getServiceDescriptor(),
            ProblemsGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            LeasesGrpc.getServiceDescriptor(),
            SessionsGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LocksGrpc.getServiceDescriptor(),
            KeyspacesGrpc.getServiceDescriptor(),
            EventsGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            AccessGrpc.getServiceDescriptor(),
            BackupsGrpc.getServiceDescriptor());

    private static final List<String> CODES =
            Arrays.stream(Status.Code.values()).map(Enum::name).toList();

    private final Map<String, CallMetrics.Method> methods = new HashMap<>();
    private final CallMetrics.Method other;

    CallTracer(CallMetrics metrics) {
        this.other = metrics.method("other", false, CODES);
        for (ServiceDescriptor service : SERVICES) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                String fullName = method.getFullMethodName();
                String name = fullName.substring(fullName.lastIndexOf('.') + 1).replace('/', '.');
                methods.put(fullName, metrics.method(name, method.getType() == MethodType.UNARY, CODES));
            }
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        CallMetrics.Method method = methods.getOrDefault(fullMethodName, other);
        long started = System.nanoTime();
        return new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                method.onCompleted(status.getCode().value(), System.nanoTime() - started);
            }
        };
    }
}
