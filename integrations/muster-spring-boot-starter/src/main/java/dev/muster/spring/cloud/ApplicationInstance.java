// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.spring.OwnInstance;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/** This application in the form of Spring Cloud. Its port is 0 before a server has opened one. Thread-safe. */
public final class ApplicationInstance implements Registration {
    private final OwnInstance self;

    ApplicationInstance(OwnInstance self) {
        this.self = self;
    }

    @Override
    public String getServiceId() {
        return self.service();
    }

    @Override
    public String getInstanceId() {
        return current().getInstanceId();
    }

    @Override
    public String getHost() {
        return current().getHost();
    }

    @Override
    public int getPort() {
        return current().getPort();
    }

    @Override
    public boolean isSecure() {
        return current().isSecure();
    }

    @Override
    public URI getUri() {
        return current().getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return current().getMetadata();
    }

    private ServiceInstance current() {
        return self.find()
                .map(SpringInstanceConverter::of)
                .orElseGet(() -> new DefaultServiceInstance("", self.service(), "localhost", 0, false));
    }
}
