// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Lets Spring Cloud Config find its servers in the registry, if {@code spring.cloud.config.discovery.enabled} is true. Leaves
 * the search to the client of another registry if there is one. Stateless.
 */
public final class ConfigServerDiscovery implements ApplicationListener<ApplicationStartingEvent>, Ordered {
    private static final String CONFIG_CLIENT =
            "org.springframework.cloud.config.client.ConfigServerInstanceProvider$Function";

    /** Spring Boot calls this constructor. */
    public ConfigServerDiscovery() {}

    @Override
    public void onApplicationEvent(ApplicationStartingEvent event) {
        if (ClassUtils.isPresent(CONFIG_CLIENT, null)) {
            try {
                register(event);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("this version of Spring Boot has another bootstrap registry", e);
            }
        }
    }

    /**
     * Calls {@code event.getBootstrapContext().registerIfAbsent(Function.class, InstanceSupplier.of(servers))}. These
     * types are in another package since Spring Boot 4.
     */
    private static void register(ApplicationStartingEvent event) throws ReflectiveOperationException {
        Method getContext = ApplicationStartingEvent.class.getMethod("getBootstrapContext");
        Method register = Stream.of(getContext.getReturnType().getMethods())
                .filter(method -> method.getName().equals("registerIfAbsent"))
                .findFirst()
                .orElseThrow(NoSuchMethodException::new);
        ConfigServerLocator servers = new ConfigServerLocator();
        ApplicationContextInitializer<ConfigurableApplicationContext> handOver = servers::follow;
        event.getSpringApplication().addInitializers(handOver);
        Object supplier =
                register.getParameterTypes()[1].getMethod("of", Object.class).invoke(null, servers);
        register.invoke(getContext.invoke(event), ConfigServerInstanceProvider.Function.class, supplier);
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
