// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import dev.muster.platform.orders.FindRequest;
import dev.muster.platform.orders.Order;
import dev.muster.platform.orders.OrdersGrpc;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;

/** Returns the order with the requested id. */
@GrpcService
public class OrdersService extends OrdersGrpc.OrdersImplBase {
    @Override
    public void find(FindRequest request, StreamObserver<Order> observer) {
        observer.onNext(Order.newBuilder().setId(request.getId()).build());
        observer.onCompleted();
    }
}
