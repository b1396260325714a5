// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Registration;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/** Tells Spring Cloud that the application registers itself, and when the registry has accepted it. Stateless. */
final class RegistrationEventPublisher implements AutoServiceRegistration {
    private final ApplicationEventPublisher publisher;

    RegistrationEventPublisher(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    @EventListener
    void onRegistration(Registration accepted) {
        publisher.publishEvent(new InstanceRegisteredEvent<>(this, accepted.instance()));
    }
}
