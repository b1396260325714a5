// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.InstanceStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ReflectionUtils;

/** Polls the Actuator health endpoint, and sets the instance to {@code DOWN} while the application is not healthy. Thread-safe. */
final class HealthStatusPoller implements SmartInitializingSingleton, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthStatusPoller.class);
    private static final String ENDPOINT = "healthEndpoint";

    private final ApplicationContext beans;
    private final ApplicationRegistration application;
    private final Duration pause;
    private volatile @Nullable PeriodicTask reports;

    HealthStatusPoller(ApplicationContext beans, ApplicationRegistration application, Duration pause) {
        this.beans = beans;
        this.application = application;
        this.pause = pause;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!beans.containsBean(ENDPOINT)) {
            throw new InvalidConfigurationPropertyValueException(
                    "muster.discovery.health", true, "the application has no health endpoint of Spring Boot Actuator");
        }
        Object endpoint = beans.getBean(ENDPOINT);
        reports = PeriodicTask.start("muster-health", pause, () -> report(endpoint));
    }

    private void report(Object endpoint) {
        String status;
        try {
            status = status(endpoint);
        } catch (RuntimeException e) {
            LOG.warn("the health of the application is unknown, which counts as DOWN", e);
            status = "DOWN";
        }
        boolean isHealthy = !status.equals("DOWN") && !status.equals("OUT_OF_SERVICE");
        application.setHealth(isHealthy ? InstanceStatus.UP : InstanceStatus.DOWN);
    }

    /** Returns the health status by reflection, because the types of the endpoint are in another package since Spring Boot 4. */
    private static String status(Object endpoint) {
        Object health =
                ReflectionUtils.invokeMethod(ReflectionUtils.findMethod(endpoint.getClass(), "health"), endpoint);
        return String.valueOf(
                PropertyAccessorFactory.forBeanPropertyAccess(health).getPropertyValue("status.code"));
    }

    @Override
    public void close() {
        PeriodicTask running = reports;
        if (running != null) {
            running.close();
        }
    }
}
