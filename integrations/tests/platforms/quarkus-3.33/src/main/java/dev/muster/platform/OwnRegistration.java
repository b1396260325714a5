// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import io.quarkus.vertx.http.HttpServerStart;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.ObservesAsync;
import org.eclipse.microprofile.config.ConfigProvider;

/** Registers this application when its server accepts connections. */
@ApplicationScoped
public class OwnRegistration {
    private final MusterClient muster = MusterClient.connect(property("muster.endpoints"));

    void register(@ObservesAsync HttpServerStart event) {
        muster.register(ServiceInstance.of("orders", "o1")
                .endpoint("grpc", "127.0.0.1", Integer.parseInt(property("quarkus.http.port"))));
    }

    @PreDestroy
    void close() {
        muster.close();
    }

    private static String property(String name) {
        return ConfigProvider.getConfig().getValue(name, String.class);
    }
}
