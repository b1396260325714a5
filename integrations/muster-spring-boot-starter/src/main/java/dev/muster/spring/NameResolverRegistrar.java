// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.MusterClient;
import dev.muster.grpc.MusterNameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Lets gRPC channels to {@code muster:///SERVICE} use the client and the selectors of the application. Works before the first bean exists,
 * because other beans may create channels. If several applications run in one process, as in tests, a channel uses the client
 * of the application that started last before it was created. Confined to the thread that starts or closes the application.
 */
final class NameResolverRegistrar implements BeanFactoryPostProcessor, DisposableBean {
    /** The providers of all open applications, the newest first. Guarded by itself. */
    private static final Deque<MusterNameResolverProvider> OPEN = new ArrayDeque<>();

    private @Nullable MusterNameResolverProvider provider;

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        MusterRoutingProperties routing = MusterRoutingProperties.from(
                Binder.get(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class)));
        MusterNameResolverProvider created = new MusterNameResolverProvider(() -> beans.getBean(MusterClient.class))
                .withSelectors(routing::selectorOf);
        provider = created;
        NameResolverRegistry channels = NameResolverRegistry.getDefaultRegistry();
        synchronized (OPEN) {
            channels.register(created);
            // Register the older providers again, behind the new one, because gRPC selects the provider that was
            // registered first.
            for (MusterNameResolverProvider older : OPEN) {
                channels.deregister(older);
                channels.register(older);
            }
            OPEN.addFirst(created);
        }
    }

    @Override
    public void destroy() {
        if (provider != null) {
            synchronized (OPEN) {
                OPEN.remove(provider);
                NameResolverRegistry.getDefaultRegistry().deregister(provider);
            }
        }
    }
}
