// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.junit.MusterExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Checks the warning of an application that its keeper registers, too. */
@Tag("system")
@ExtendWith(OutputCaptureExtension.class)
final class UnderKeeperTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private static final String KEEPER = "--MUSTER_LISTED_AS=default/orders";

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @ParameterizedTest
    @CsvSource({
        "namespace=default, true",
        "discovery.register=false, false",
        "discovery.service-name=billing, false",
        "namespace=shop, false"
    })
    void secondInstanceInTheServiceOfTheKeeperIsReported(String property, boolean isReported, CapturedOutput output) {
        applications.run(Application.class, "orders", KEEPER, "--muster." + property);

        assertThat(output.getAll().contains("both the keeper and the starter register this process"))
                .isEqualTo(isReported);
    }
}
