// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.junit.MusterExtension;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.web.client.RestTemplate;

/** Starts Spring Boot applications that use the registry of a test, and closes them after the test. */
final class Applications implements AfterEachCallback {
    private final MusterExtension registry;
    private final ClassLoader classes;
    private final Map<String, Object> variables = new HashMap<>();
    private final Deque<ConfigurableApplicationContext> started = new ArrayDeque<>();

    Applications(MusterExtension registry) {
        this(registry, Applications.class.getClassLoader());
    }

    Applications(MusterExtension registry, ClassLoader classes) {
        this.registry = registry;
        this.classes = classes;
    }

    /** Gives the following applications of this test an environment variable. */
    void variable(String name, Object value) {
        variables.put(name, value.toString());
    }

    ConfigurableApplicationContext run(Class<?> configuration, String name, String... arguments) {
        SpringApplication builder = new SpringApplication(new DefaultResourceLoader(classes), configuration);
        builder.setDefaultProperties(Map.of(
                "server.port", "0",
                "spring.application.name", name,
                "muster.endpoints", registry.endpoint(),
                "muster.discovery.drain", "0s",
                "spring.cloud.gateway.server.webflux.enabled", "false",
                "spring.main.banner-mode", "off"));
        if (!variables.isEmpty()) {
            StandardEnvironment environment = new StandardEnvironment();
            String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
            environment
                    .getPropertySources()
                    .replace(source, new SystemEnvironmentPropertySource(source, Map.copyOf(variables)));
            builder.setEnvironment(environment);
        }
        ConfigurableApplicationContext application = builder.run(arguments);
        started.push(application);
        return application;
    }

    static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Returns the answer of the health endpoint. Fails if the application is not healthy. */
    static String health(ConfigurableApplicationContext application) {
        return String.valueOf(new RestTemplate()
                .getForObject("http://127.0.0.1:" + port(application) + "/actuator/health", String.class));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        started.forEach(ConfigurableApplicationContext::close);
        started.clear();
        variables.clear();
    }
}
