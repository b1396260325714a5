// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.InstanceStatus;
import dev.muster.junit.MusterExtension;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** Checks who registers an application that a keeper has started. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
final class UnderKeeperTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private static final String KEEPER = "--MUSTER_LISTED_AS=default/orders";

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {
        volatile boolean wasTold;

        @EventListener(InstanceRegisteredEvent.class)
        void registered() {
            wasTold = true;
        }
    }

    @Test
    void theServiceOfTheKeeperIsLeftToIt(CapturedOutput output) {
        ConfigurableApplicationContext application = applications.run(
                Application.class, "orders", KEEPER, "--management.endpoint.health.show-details=always");
        ApplicationRegistration registration = application.getBean(ApplicationRegistration.class);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        application.getBean(MusterMetrics.class).bindTo(meters);

        assertThat(registration.current()).isEmpty();
        assertThat(output.getAll()).containsOnlyOnce("the keeper registers this process as orders");
        assertThat(Applications.health(application)).contains("BY_KEEPER");
        assertThat(meters.get("muster.registered").gauge().value()).isEqualTo(1.0);
        assertThat(application.getBean(Application.class).wasTold).isTrue();

        registration.stop();
        registration.start();
        registration.report(InstanceStatus.DRAINING);
        assertThat(registration.current()).isEmpty();
        assertThat(output.getAll()).contains("the status DRAINING has no effect");
    }

    @ParameterizedTest
    @ValueSource(strings = {"discovery.register=true", "discovery.service-name=billing", "namespace=shop"})
    void anExplicitPropertyOrAnotherServiceIsRegistered(String property) {
        ConfigurableApplicationContext application =
                applications.run(Application.class, "orders", KEEPER, "--muster." + property);

        assertThat(application.getBean(ApplicationRegistration.class).current()).isPresent();
    }
}
