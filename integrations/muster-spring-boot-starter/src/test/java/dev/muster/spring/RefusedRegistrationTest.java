// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Runs an application that the registry refuses at first. */
final class RefusedRegistrationTest {
    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @Test
    void anApplicationIsRegisteredWhenItsPermissionIsGranted() {
        AccessAdmin access = muster.client().access();
        access.setPrincipal("alice", List.of("operator"));
        String token = access.createToken("alice", "test", Optional.empty());
        access.setRole(new AccessRole("caller", List.of(AccessRule.parse("read"))));
        access.setPrincipal(AccessAdmin.ANONYMOUS, List.of("caller"));

        ConfigurableApplicationContext application =
                applications.run(Application.class, "orders", "--muster.discovery.register=false");
        ApplicationRegistration registration = new ApplicationRegistration(
                application.getBean(MusterClient.class),
                application.getBean(OwnInstance.class),
                application.getBean(MusterProperties.class).discovery(),
                application,
                Duration.ofMillis(100));
        registration.register();
        await().until(() -> state(registration) == Registration.State.REFUSED);

        try (MusterClient alice =
                MusterClient.builder().endpoints(muster.endpoint()).token(token).connect()) {
            alice.access().setRole(new AccessRole("caller", List.of(AccessRule.parse("read,register"))));
            await().until(() -> state(registration) == Registration.State.REGISTERED);
            assertThat(alice.lookup("orders").instances()).hasSize(1);
        }
    }

    private static Registration.State state(ApplicationRegistration registration) {
        return registration.current().orElseThrow().state();
    }
}
