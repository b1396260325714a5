// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.junit.MusterExtension;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.BindableService;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.GetServersRequest;
import io.grpc.protobuf.services.ChannelzService;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.client.GrpcChannelFactory;

/** Runs an application with Spring gRPC and the versions of its platform. */
final class SpringGrpcTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** An application whose service is one that gRPC contains. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        BindableService channels() {
            return ChannelzService.newInstance(1);
        }
    }

    @Test
    void anApplicationIsRegisteredAndCalledByName() {
        try (ConfigurableApplicationContext application = run()) {
            muster.await("orders", 1);
            GrpcChannelFactory channels = application.getBean(GrpcChannelFactory.class);

            assertThat(ChannelzGrpc.newBlockingStub(channels.createChannel("muster:///orders"))
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .getServers(GetServersRequest.getDefaultInstance())
                            .getServerList())
                    .isNotEmpty();
            // A channel to an address, with the generated classes of Muster.
            assertThat(RegistryGrpc.newBlockingStub(channels.createChannel(muster.endpoint()))
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .lookup(LookupRequest.newBuilder()
                                    .setService("orders")
                                    .build())
                            .getInstancesList())
                    .hasSize(1);
        }
    }

    private static ConfigurableApplicationContext run() {
        SpringApplication application = new SpringApplication(Application.class);
        application.setDefaultProperties(Map.of(
                "spring.application.name", "orders",
                "spring.main.banner-mode", "off",
                "spring.grpc.server.port", "0",
                "muster.endpoints", muster.endpoint()));
        return application.run();
    }
}
