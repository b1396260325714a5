// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.grpc.MusterNameResolverProvider;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/** Creates the client and registers the application. Does not need Spring Cloud. */
@AutoConfiguration
@EnableConfigurationProperties({MusterProperties.class, MusterIdProperties.class, MusterRoutingProperties.class})
@ConditionalOnProperty(name = "muster.enabled", matchIfMissing = true)
public class MusterAutoConfiguration {
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(1);
    private static final Duration HEALTH_PAUSE = Duration.ofSeconds(5);
    private static final Duration KEYSPACE_PAUSE = Duration.ofSeconds(15);
    /** A placeholder expression that tells from the Actuator properties whether the health indicator {@code muster} is enabled. */
    private static final String SHOWS_HEALTH =
            "${management.health.muster.enabled:${management.health.defaults.enabled:true}}";

    /** Creates the client. The application starts whether a node answers or not. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    public MusterClient musterClient(MusterProperties properties, OwnInstance self, Environment environment) {
        MusterClient client = ConfiguredClient.connect(properties, self.service(), environment);
        if (self.isRegistered()) {
            client.openSession();
        }
        return client;
    }

    /** Describes this application. */
    @Bean
    public OwnInstance musterInstance(MusterProperties properties, Environment environment) {
        return new OwnInstance(properties, environment);
    }

    /** Registers this application while it accepts traffic. */
    @Bean
    public ApplicationRegistration musterRegistration(
            MusterClient client,
            OwnInstance self,
            MusterProperties properties,
            ApplicationEventPublisher publisher,
            Environment environment) {
        if (self.isRegistered()) {
            ShutdownTimeoutCheck.warnIfItCuts(properties.discovery().drain(), environment);
        }
        return new ApplicationRegistration(client, self, properties.discovery(), publisher, RETRY_PAUSE);
    }

    /** Reports the health of this application. */
    @Bean(destroyMethod = "close")
    @ConditionalOnProperty("muster.discovery.health")
    HealthStatusPoller musterHealthReports(ApplicationContext beans, ApplicationRegistration application) {
        return new HealthStatusPoller(beans, application, HEALTH_PAUSE);
    }

    /** Collects the problems of {@code @MusterId}. */
    @Bean
    IdReport musterIdReport() {
        return new IdReport();
    }

    /** Reports each {@code @MusterId} that nothing reads. */
    @Bean
    IneffectiveIdDetector musterAnnotatedIds(ApplicationContext context, IdReport report) {
        return new IneffectiveIdDetector(context, report);
    }

    /** The name resolver, if muster-grpc is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MusterNameResolverProvider.class)
    static class Grpc {
        @Bean
        static NameResolverRegistrar musterChannelNames() {
            return new NameResolverRegistrar();
        }
    }

    /** The port of the server of Spring gRPC, if that is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(GrpcServerStartedEvent.class)
    static class GrpcServer {
        @Bean
        ApplicationListener<GrpcServerStartedEvent> musterGrpcPort(OwnInstance self) {
            return started -> self.grpcServerStarted(started.getPort());
        }
    }

    /** The health indicator, if Actuator of Spring Boot 3 is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnExpression(SHOWS_HEALTH)
    static class HealthOfBoot3 {
        @Bean
        KeyspaceWarnings musterKeyspaceWarnings(MusterClient client, IdReport ids) {
            return new KeyspaceWarnings(client, ids, KEYSPACE_PAUSE);
        }

        @Bean
        org.springframework.boot.actuate.health.HealthIndicator musterHealthIndicator(
                MusterClient client, ApplicationRegistration application, KeyspaceWarnings keyspaces) {
            return () -> {
                RegistrationHealth health = RegistrationHealth.of(client, application, keyspaces.current());
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    /** The health indicator for Spring Boot 4, which has these types in another package. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(SHOWS_HEALTH)
    static class HealthOfBoot4 {
        @Bean
        KeyspaceWarnings musterKeyspaceWarnings(MusterClient client, IdReport ids) {
            return new KeyspaceWarnings(client, ids, KEYSPACE_PAUSE);
        }

        @Bean
        HealthIndicator musterHealthIndicator(
                MusterClient client, ApplicationRegistration application, KeyspaceWarnings keyspaces) {
            return () -> {
                RegistrationHealth health = RegistrationHealth.of(client, application, keyspaces.current());
                return Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    /** The metrics, if Micrometer is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        MusterMetrics musterMetrics(ApplicationRegistration application) {
            return new MusterMetrics(application);
        }
    }
}
