// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.LockAdmin;
import dev.muster.client.LockStatus;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.ServiceSummary;
import org.junit.jupiter.api.Test;

/** The administration of locks at a node that has no service for them. */
final class InstanceLockAdminTest extends LockFixture {
    private final LockAdmin locks = muster.client.lockAdmin();

    InstanceLockAdminTest() {
        super(1);
    }

    @Test
    void listComesFromTheInstances() {
        registry.giveToAnotherProcess();
        node.fake.listServices = request -> ListServicesResponse.newBuilder()
                .addServices(ServiceSummary.newBuilder().setNamespace("locks").setService("billing"))
                .build();

        LockStatus lock = locks.list().findAny().orElseThrow();

        assertThat(lock.owner()).isEqualTo("another process");
        assertThat(lock.token())
                .isEqualTo((1L << 48) + registry.holder().orElseThrow().getIncarnation());
        assertThat(lock.waiters()).isEmpty();
    }

    @Test
    void revocationThatHasToWaitForTheHolderIsRefused() {
        assertThatThrownBy(() -> locks.revoke("billing", true)).hasMessageStartingWith("NOT_FOUND");
        registry.giveToAnotherProcess();

        assertThatThrownBy(() -> locks.revoke("billing", false)).hasMessageContainingAll("UNSUPPORTED", "'now'");
    }
}
