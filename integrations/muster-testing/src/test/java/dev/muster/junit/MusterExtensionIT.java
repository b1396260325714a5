// SPDX-License-Identifier: Apache-2.0
package dev.muster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.LoadBalancer;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class MusterExtensionIT {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** Fails the second time if the registration of the first test still exists. */
    @RepeatedTest(2)
    void eachTestBeginsWithoutTheRegistrationsOfTheLast() {
        assertThat(muster.client().lookup("payments").instances()).isEmpty();

        muster.client().register(payments("p1"));
        assertThat(muster.await("payments", 1)).extracting(ServiceInstance::id).containsExactly("p1");
    }

    @Test
    void clientsContinueAfterAnOutage() {
        Registration registration = muster.client().register(payments("p1"));
        ServiceView view = muster.client().view("payments");
        LoadBalancer balancer = LoadBalancer.of(view);
        assertThat(balancer.choose()).isPresent();

        muster.stop();
        try (MusterClient late = MusterClient.builder()
                .endpoints(muster.endpoint())
                .requestTimeout(Duration.ofMillis(100))
                .connect()) {
            assertThatThrownBy(() -> late.lookup("payments")).isInstanceOf(MusterException.class);
        }
        assertThat(balancer.choose()).isPresent();

        muster.restart();
        long incarnation = registration.incarnation();
        muster.client().register(payments("p2"));
        assertThat(muster.await("payments", 2))
                .filteredOn(instance -> instance.id().equals("p1"))
                .extracting(instance -> instance.listing().incarnation())
                .containsExactly(incarnation);
    }

    private static ServiceInstance payments(String id) {
        return ServiceInstance.of("payments", id).endpoint("http", "127.0.0.1", 8080);
    }
}
