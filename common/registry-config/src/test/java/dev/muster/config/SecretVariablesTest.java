// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecretVariablesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            APP_ENV, local
            QUEUE, database
            APP_NAME, shop
            LOG_FORMAT, json
            SPRING_PROFILES_ACTIVE, production
            DB_PORT, 3306
            READ_TIMEOUT, 5000ms
            DB_HOST, 127.0.0.1
            BROKER, 172.16.0.5:9092
            KEYCLOAK_URL, http://localhost:8080/
            """)
    void plainSettingIsNoSecret(String name, String value) {
        assertThat(SecretVariables.valuesOf(Map.of(name, value))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            DB_PASSWORD, localhost
            PASSWORD_OF_QUEUE, sesame
            KENNWORT, sesame
            SUPPORT, 4711
            DB_USER, shop
            CACHE, zq81kw77
            DB_HOST, 172.32.0.5
            DB_HOST, localhost.example.com
            QUEUE, amqp://app:sesame@localhost
            WEBHOOK, http://127.0.0.1/zq81kw77
            """)
    void anyOtherValueMayBeSecret(String name, String value) {
        assertThat(SecretVariables.valuesOf(Map.of(name, value))).containsExactly(value);
    }
}
