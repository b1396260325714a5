// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.Registration;
import dev.muster.spring.OwnInstance;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/** Tells Spring Cloud that the application registers itself, and when the registry has accepted it. Stateless. */
final class RegistrationEvents implements AutoServiceRegistration {
    private final ApplicationEventPublisher publisher;
    private final OwnInstance self;

    RegistrationEvents(ApplicationEventPublisher publisher, OwnInstance self) {
        this.self = self;
        this.publisher = publisher;
    }

    @EventListener
    void onRegistration(Registration accepted) {
        publisher.publishEvent(new InstanceRegisteredEvent<>(this, accepted.instance()));
    }

    /** Gateways and the health indicators of Spring Cloud wait for the event, whoever registers the application. */
    @EventListener(ApplicationReadyEvent.class)
    void onReady() {
        if (self.isListedByKeeper()) {
            self.find().ifPresent(instance -> publisher.publishEvent(new InstanceRegisteredEvent<>(this, instance)));
        }
    }
}
