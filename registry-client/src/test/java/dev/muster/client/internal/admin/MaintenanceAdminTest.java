// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.InstanceKey;
import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.MaintenanceAdmin.Entry;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.TestClient;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.EndMaintenanceResponse;
import dev.muster.v1.Error;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.ListMaintenanceResponse;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.StartMaintenanceResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MaintenanceAdminTest {
    private static final MaintenanceScope HOST = MaintenanceScope.host("alpha");

    private final AtomicInteger ends = new AtomicInteger();
    private final AtomicBoolean isEnding = new AtomicBoolean();
    private final FakeNode node = new FakeNode(new Scripted());
    private final MusterClient client = connect(node);
    private final MaintenanceAdmin admin = client.maintenance();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void onlyAServiceGetsTheNamespaceOfTheClient() {
        assertThat(admin.start(HOST, "kernel"))
                .isEqualTo(new Maintenance(HOST, "kernel", "", Instant.EPOCH, Optional.empty()));
        assertThat(admin.start(MaintenanceScope.service("orders"), "").scope()).hasToString("service shop/orders");

        Maintenance timed = admin.start(
                MaintenanceScope.instance(InstanceKey.of("other", "orders", "o1")), "", Duration.ofMinutes(1));
        assertThat(timed.scope()).hasToString("instance other/orders/o1");
        assertThat(timed.end()).contains(Instant.ofEpochSecond(60));
    }

    @Test
    void argumentsThatWouldCoverMoreThanIntendedAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin.start(HOST, "", Duration.ZERO))
                .withMessageContaining("1 s to 366 days");
        assertThatIllegalArgumentException().isThrownBy(() -> MaintenanceScope.instance(InstanceKey.of("orders", "")));
    }

    @Test
    void listHasAllPages() {
        assertThat(admin.list()).map(Entry::instances).containsExactly(0, 1, 2);
    }

    @Test
    void endWithoutAnAnswerIsUnknownAndNotRepeated() {
        assertThatThrownBy(() -> admin.end(HOST))
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.fate()).isEqualTo(Fate.UNKNOWN));
        assertThat(ends).hasValue(1);
    }

    @Test
    void endOfManyInstancesIsRepeatedUntilItIsComplete() {
        isEnding.set(true);

        admin.end(HOST);

        assertThat(ends).hasValue(3);
    }

    private static MusterClient connect(FakeNode node) {
        return MusterClient.builder()
                .endpoints(node.address())
                .namespace("shop")
                .requestTimeout(TestClient.LONG_TIMEOUT)
                .connect();
    }

    private final class Scripted extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void start(StartMaintenanceRequest request, StreamObserver<StartMaintenanceResponse> answer) {
            StartMaintenanceResponse.Builder response = StartMaintenanceResponse.newBuilder();
            response.getMaintenanceBuilder()
                    .setScope(request.getScope())
                    .setReason(request.getReason())
                    .setEndMillis(request.getDurationMillis());
            answer.onNext(response.build());
            answer.onCompleted();
        }

        @Override
        public void end(EndMaintenanceRequest request, StreamObserver<EndMaintenanceResponse> answer) {
            Error gone = Error.newBuilder()
                    .setReason(dev.muster.v1.Reason.REASON_NOT_FOUND)
                    .build();
            answer.onError(ends.incrementAndGet() < 3 ? Status.UNAVAILABLE.asException() : ErrorStatus.of(gone));
        }

        /** Has three pages. */
        @Override
        public void list(ListMaintenanceRequest request, StreamObserver<ListMaintenanceResponse> answer) {
            int page = request.getPageToken().length();
            ListMaintenanceResponse.Builder response =
                    ListMaintenanceResponse.newBuilder().setNextPageToken(page == 2 ? "" : "x".repeat(page + 1));
            response.addEntriesBuilder().setInstances(page).setEnding(isEnding.get());
            answer.onNext(response.build());
            answer.onCompleted();
        }
    }
}
