// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.muster.client.AccessAdmin;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.server.testing.MusterTestServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** The token of a running service expires, and an operator gives it another one. */
@Timeout(180)
@Tag("system")
final class ExpiredTokenTest {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);
    private static final String EXPIRED = "the token short of principal orders has expired";

    private final Logger clients = (Logger) LoggerFactory.getLogger("dev.muster.client");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().equals(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @BeforeEach
    void recordWarnings() {
        appender.start();
        clients.addAppender(appender);
    }

    @AfterEach
    void endRecording() {
        clients.detachAppender(appender);
    }

    @Test
    void theServiceKnowsThatItIsNotRegisteredAndReturnsWithANewToken() {
        try (MusterTestServer registry = MusterTestServer.start();
                MusterClient open = MusterClient.connect(registry.endpoint())) {
            String operator = token(open.access(), "alice", "operator", Optional.empty());
            AtomicReference<String> token = new AtomicReference<>(token(
                    open.access(),
                    "orders",
                    "operator",
                    Optional.of(Instant.now().plus(Duration.ofSeconds(20)))));
            open.access().setPrincipal(AccessAdmin.ANONYMOUS, List.of());
            try (MusterClient alice = MusterClient.builder()
                            .endpoints(registry.endpoint())
                            .token(operator)
                            .connect();
                    MusterClient service = MusterClient.builder()
                            .endpoints(registry.endpoint())
                            .sessionTtl(Duration.ofSeconds(10))
                            .token(token::get)
                            .connect()) {
                Registration registration =
                        service.register(ServiceInstance.of("orders", "o-1").endpoint("http", "10.0.0.5", 8080));
                ServiceView view = service.view("orders");
                assertThat(view.instances()).hasSize(1);

                await().atMost(LONGEST_WAIT).until(() -> registration.state() == State.REGISTERING);
                assertExpired(registration.problem());
                await().atMost(LONGEST_WAIT).until(() -> service.problem().isPresent());
                assertExpired(service.problem());
                await().atMost(LONGEST_WAIT)
                        .untilAsserted(() -> assertThat(warnings)
                                .anyMatch(line ->
                                        line.startsWith("the registry refuses this client") && line.contains(EXPIRED)));
                await().atMost(LONGEST_WAIT).until(() -> view.problem().isPresent());
                assertExpired(view.problem());
                await().atMost(LONGEST_WAIT)
                        .until(() -> alice.lookup("orders").instances().isEmpty());

                token.set(token(alice.access(), "orders", "operator", Optional.empty()));
                await().atMost(LONGEST_WAIT).until(() -> registration.state() == State.REGISTERED);
                assertThat(alice.lookup("orders").instances()).hasSize(1);
                await().atMost(LONGEST_WAIT)
                        .until(() ->
                                service.problem().isEmpty() && view.problem().isEmpty());
            }
        }
    }

    private static String token(AccessAdmin access, String principal, String role, Optional<Instant> expires) {
        access.setPrincipal(principal, List.of(role));
        return access.createToken(principal, expires.isPresent() ? "short" : "long", expires);
    }

    private static void assertExpired(Optional<MusterException> problem) {
        assertThat(problem).hasValueSatisfying(refusal -> {
            assertThat(refusal.reason()).isEqualTo(MusterException.Reason.UNAUTHENTICATED);
            assertThat(refusal.detail()).contains(EXPIRED);
        });
    }
}
