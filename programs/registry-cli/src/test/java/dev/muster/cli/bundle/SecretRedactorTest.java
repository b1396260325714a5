// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.gson.JsonParser;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each secret contains the word hunter2. */
final class SecretRedactorTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "password=hunter2",
                "spring.datasource.password = correct hunter2 battery",
                "password: \"a \\\" quoted hunter2\"",
                "{\"user\":\"a\",\"dbPassword\":\"x hunter2\"}",
                "{\"text\":\"{\\\"secret\\\":\\\"hunter2\\\"}\"}",
                "password:\n  hunter2",
                "API_KEY=hunter2",
                "apiKey: hunter2",
                "X-Api-Key: the hunter2",
                "private-key => 'hunter2'",
                "DB_PASS=hunter2",
                "java -jar a.jar --password hunter2 --port 1",
                "java -jar a.jar --db.token 'hunter2'",
                "java -Dtrust.password=hunter2 A",
                "[java, --api-key, hunter2]",
                "Authorization: Basic dXNlcjpodW50ZXIy hunter2",
                "authorization=[Bearer hunter2]",
                "sent Bearer hunter2-and-more",
                "https://user:hunter2@example.org/path",
                "jdbc:postgresql://u:p@ss/hunter2@db:5432/x",
                "redis://:hunter2@cache",
                "the token muster_abcdefghijklmnopqrstuvwxyzABCDEF-_hunter2xyz is old",
                "jwt eyJhbGciOiJIUzI1NiJ9.eyJodW50ZXIyIjoxfQ.hunter2",
                "-----BEGIN PRIVATE KEY-----\nMIIhunter2\n-----END PRIVATE KEY-----",
                "-----BEGIN RSA PRIVATE KEY-----\\nMIIhunter2\\n-----END RSA PRIVATE KEY-----",
                "-----BEGIN EC PRIVATE KEY-----\nMIIhunter2\nthe end was cut",
                "the beginning was cut hunter2\n-----END PRIVATE KEY-----\n",
                "a.yaml:1: argv: /bin/mysql -phunter2 (expected: the absolute path of a program that can be executed)",
                "before: /bin/mysql -phunter2 (expected: the absolute path of a program that can be executed)",
                "stop: /bin/mysqladmin -phunter2 shutdown (expected: [/path/to/program, argument], or one of SIGTERM)",
                "set-cookie: session=hunter2"
            })
    void secretsAreRemoved(String text) {
        assertThat(SecretRedactor.removeFrom(text)).doesNotContain("hunter2").contains(SecretRedactor.REMOVED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "muster_http_connections_total{node=\"n1\"} 17.0",
                "keyspace=invoice first=1 last=10",
                "n1 passed 17 checks in 3 s",
                "/etc/muster/tls/n1-key.pem: permission denied",
                "http://10.0.0.1:7442/livez by alice@10.0.0.5",
                "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----"
            })
    void otherTextsStay(String text) {
        assertThat(SecretRedactor.removeFrom(text)).isEqualTo(text);
    }

    @Test
    void namesAndOptionsInDocumentsTellWhatIsSecret() {
        assertThat(SecretRedactor.removeFrom(JsonParser.parseString("""
                        {"a": {"secrets": ["x", {"b": "y"}]}, "key": 17, "argv": ["run", "--token", "z", "--port", "1"],
                         "curl": ["-u", "a:b"], "text": "token=abc", "number": 5, "none": null}
                        """))).isEqualTo(JsonParser.parseString("""
                        {"a": {"secrets": "[removed]"}, "key": "[removed]",
                         "argv": ["run", "--token", "[removed]", "--port", "1"], "curl": ["-u", "[removed]"],
                         "text": "token= [removed]", "number": 5, "none": null}
                        """));
    }

    @Tag("system")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "-",
                "key",
                "password ",
                "--key-",
                "://",
                "muster_a",
                "eyJ",
                "-----BEGIN ",
                "\"",
                "\\\"",
                "\n"
            })
    void longTextsTakeLittleTime(String piece) {
        String text = piece.repeat(200_000 / piece.length());
        assertThat(assertTimeoutPreemptively(Duration.ofSeconds(20), () -> SecretRedactor.removeFrom(text)))
                .isNotNull();
    }
}
