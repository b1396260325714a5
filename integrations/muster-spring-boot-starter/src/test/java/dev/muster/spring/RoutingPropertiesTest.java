// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.junit.MusterExtension;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

final class RoutingPropertiesTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=shop",
                    "muster.discovery.register=false",
                    "muster.endpoints=" + muster.endpoint());

    @ParameterizedTest
    @CsvSource({
        "muster.routing.selectors.orders, env==prod",
        "muster.routing.selector.orders, !canary",
        "muster.routing.selectors, !canary"
    })
    void aWrongSelectorOrPropertyFailsTheStart(String property, String value) {
        application
                .withPropertyValues(property + "=" + value)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(property));
    }

    @ParameterizedTest
    @CsvSource({
        "muster:///orders, !canary",
        "muster:///order_book, env=test",
        "muster:///orders?selector=canary, canary"
    })
    void aChannelHasTheSelectorOfTheApplicationUnlessItNamesOne(String target, String selector) {
        application
                .withPropertyValues("muster.routing.selector=!canary", "muster.routing.selectors.order_book=env=test")
                .run(context -> {
                    ManagedChannel channel = ManagedChannelBuilder.forTarget(target)
                            .usePlaintext()
                            .build();
                    try {
                        assertThatThrownBy(() -> RegistryGrpc.newBlockingStub(channel)
                                        .lookup(LookupRequest.getDefaultInstance()))
                                .hasMessageContaining("(selector: " + selector + ")");
                    } finally {
                        channel.shutdownNow();
                    }
                });
    }
}
