// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Imports only the auto-configurations that the tests need, which makes the start of an application much cheaper than
 * with {@code @EnableAutoConfiguration}. The names are those of Spring Boot 3: with a later version, all are imported.
 */
final class NamedAutoConfigurations extends AutoConfigurationImportSelector {
    private static final String STARTER = "Muster MusterCloud";

    private static final String WEB = """
            ConfigurationProperties Ssl ServletWebServerFactory DispatcherServlet WebMvc ErrorMvc
            HttpMessageConverters Jackson""";

    private static final String ACTUATOR = """
            ApplicationAvailability Endpoint WebEndpoint HealthEndpoint HealthContributor DiskSpaceHealthContributor
            ManagementContext ServletManagementContext Metrics SimpleMetricsExport""";

    private static final String CLOUD = """
            Util CommonsClient CompositeDiscoveryClient ReactiveCompositeDiscoveryClient SimpleDiscoveryClient
            SimpleReactiveDiscoveryClient ServiceRegistry AutoServiceRegistration LoadBalancer LoadBalancerCache
            BlockingLoadBalancerClient LoadBalancerDefaultMappingsProvider ReactorLoadBalancerClient""";

    private static final Set<String> NAMES = Stream.of(STARTER, WEB, ACTUATOR, CLOUD)
            .flatMap(names -> Stream.of(names.split("\\s+", -1)))
            .map(name -> name + "AutoConfiguration")
            .collect(Collectors.toSet());

    @Override
    protected List<String> getCandidateConfigurations(AnnotationMetadata metadata, AnnotationAttributes attributes) {
        List<String> all = super.getCandidateConfigurations(metadata, attributes);
        return SpringBootVersion.getVersion().startsWith("3.")
                ? all.stream()
                        .filter(name -> NAMES.contains(ClassUtils.getShortName(name)))
                        .toList()
                : all;
    }

    /** The importing class has no annotation with exclusions. */
    @Override
    protected AnnotationAttributes getAttributes(AnnotationMetadata metadata) {
        return new AnnotationAttributes();
    }

    @Override
    protected Set<String> getExclusions(AnnotationMetadata metadata, AnnotationAttributes attributes) {
        return Set.of();
    }
}
