// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.AccessAdmin;
import dev.muster.client.MusterClient;
import dev.muster.junit.MusterExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Creates clients from the properties of an application. */
final class ClientPropertiesTest {
    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    private final ApplicationContextRunner applications = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
            .withPropertyValues("muster.endpoints=" + muster.endpoint());

    @ParameterizedTest
    @CsvSource({
        "muster.endpoints, ''",
        "muster.endpoints, http://127.0.0.1:7440",
        "muster.session-ttl, 1ms",
        "muster.request-timeout, 2h",
        "muster.token-file, /nowhere/token",
        "muster.tls.ca, /nowhere/ca.pem",
    })
    void anErrorNamesTheProperty(String property, String value) {
        applications
                .withPropertyValues(property + "=" + value)
                .run(application -> assertThat(application)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                InvalidConfigurationPropertyValueException.class,
                                error -> assertThat(error.getName()).isEqualTo(property)));
    }

    @Test
    void aFileThatIsNamedLikeWordsOfAnErrorIsNotBlamed() {
        applications
                .withPropertyValues("muster.tls.ca=expected", "muster.session-ttl=1ms")
                .run(application ->
                        assertThat(application).getFailure().rootCause().hasMessageContaining("muster.session-ttl"));
    }

    @Test
    void certificatesNeedTheirAuthoritiesAndKeys() {
        applications
                .withPropertyValues("muster.tls.cert=a.pem")
                .run(application ->
                        assertThat(application).getFailure().rootCause().hasMessageContaining("muster.tls.ca"));
        applications
                .withPropertyValues("muster.tls.cert=a.pem", "muster.tls.ca=ca.pem")
                .run(application ->
                        assertThat(application).getFailure().rootCause().hasMessageContaining("muster.tls.key"));
    }

    @Test
    void aSubclassCanOverrideAndCallTheMethodWithoutAnEnvironment() {
        new ApplicationContextRunner()
                .withUserConfiguration(OwnConfiguration.class)
                .withPropertyValues("muster.endpoints=" + muster.endpoint())
                .run(application -> {
                    MusterClient client = application.getBean(MusterClient.class);
                    assertThat(application.getBean(OwnConfiguration.class).created)
                            .containsExactly(client);
                    assertThat(client.lookup("orders").instances()).isEmpty();
                });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(MusterProperties.class)
    static final class OwnConfiguration extends MusterAutoConfiguration {
        private final List<MusterClient> created = new ArrayList<>();

        @Override
        public MusterClient musterClient(MusterProperties properties, OwnInstance self, Environment environment) {
            MusterClient client = super.musterClient(properties, self, environment);
            created.add(client);
            return client;
        }
    }

    @Test
    void theTokenIsReadFromAFile(@TempDir Path folder) throws IOException {
        AccessAdmin access = muster.client().access();
        access.setPrincipal("alice", List.of("operator"));
        Path file = Files.createFile(
                folder.resolve("token"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, access.createToken("alice", "test", Optional.empty()));
        access.setPrincipal(AccessAdmin.ANONYMOUS, List.of());

        applications
                .withPropertyValues("muster.token-file=" + file)
                .run(application -> assertThat(application
                                .getBean(MusterClient.class)
                                .lookup("orders")
                                .instances())
                        .isEmpty());
    }
}
