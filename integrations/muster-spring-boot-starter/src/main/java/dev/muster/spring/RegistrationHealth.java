// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the health endpoint of Actuator shows about the registry. Immutable.
 *
 * @param status {@code UP}, or {@code UNKNOWN} if there is a problem. It is never {@code DOWN}: an outage of the registry or an
 *     expired token would take all applications out of service at once
 * @param details the state of the registration, and the problem
 */
record RegistrationHealth(String status, Map<String, String> details) {
    static RegistrationHealth of(MusterClient client, ApplicationRegistration application) {
        Optional<Registration> registration = application.current();
        Optional<Registration.State> state = registration.map(Registration::state);
        Optional<MusterException> problem =
                registration.flatMap(Registration::problem).or(client::problem);

        Map<String, String> details = new LinkedHashMap<>();
        details.put("registration", state.map(Registration.State::name).orElse("UNREGISTERED"));
        problem.ifPresent(known -> details.put("problem", known.reason() + ": " + known.detail()));
        boolean works = problem.isEmpty()
                && state.filter(known -> known != Registration.State.REGISTERED).isEmpty();
        return new RegistrationHealth(works ? "UP" : "UNKNOWN", details);
    }
}
