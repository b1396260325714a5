// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Reports to Micrometer whether the application is registered. Stateless. */
final class MusterMetrics implements MeterBinder {
    private final ApplicationRegistration application;

    MusterMetrics(ApplicationRegistration application) {
        this.application = application;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        Gauge.builder("muster.registered", application, MusterMetrics::registered)
                .description("1 while the registry lists this application, as far as it knows, and 0 otherwise")
                .register(meters);
    }

    private static double registered(ApplicationRegistration application) {
        return application.isListed() ? 1 : 0;
    }
}
