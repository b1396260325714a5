// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Kills an instance while others call it. */
@Tag("system")
final class KilledInstanceTest {
    /** The killed instance is in the list for this time. */
    private static final Duration LEASE = Duration.ofSeconds(2);

    /** The other instance stays in the list, also if a busy machine pauses it. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(1);

    private static final Duration MAX_START = Duration.ofMinutes(1);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder();
        }
    }

    /** A process that answers with its name. The arguments are the registry, the name and the time of its lease. */
    static final class Instance {
        public static void main(String[] arguments) throws IOException {
            ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            MusterClient.builder()
                    .endpoints(arguments[0])
                    .sessionTtl(Duration.parse(arguments[2]))
                    .connect()
                    .announce(ServiceInstance.of("orders", arguments[1])
                            .endpoint("http", "127.0.0.1", server.getLocalPort()));
            while (true) {
                Socket connection = server.accept();
                new Thread(() -> answer(connection, arguments[1])).start();
            }
        }

        /**
         * Sends head and body with one write, so that no kill comes between them. No client retries a call whose answer has
         * begun.
         */
        private static void answer(Socket connection, String name) {
            byte[] answer = ("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: " + name.length()
                            + "\r\n\r\n" + name)
                    .getBytes(US_ASCII);
            try (connection;
                    BufferedReader requests =
                            new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII))) {
                for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                    if (line.isEmpty()) {
                        connection.getOutputStream().write(answer);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void callersWithRetriesDoNotNoticeAKilledInstance() throws Exception {
        Child killed = start("o1", LEASE);
        Child other = start("o2", LONG_LEASE);
        ExecutorService callers = Executors.newCachedThreadPool();
        try {
            await().atMost(MAX_START)
                    .until(() -> muster.client().lookup("orders").instances().size() == 2);
            ConfigurableApplicationContext application = applications.run(
                    Application.class,
                    "shop",
                    "--muster.discovery.register=false",
                    "--spring.cloud.loadbalancer.retry.enabled=true");
            RestTemplate blocking = application.getBean(RestTemplate.class);
            WebClient reactive = application
                    .getBean(WebClient.Builder.class)
                    .baseUrl("http://orders")
                    .build();
            Set<String> answers = ConcurrentHashMap.newKeySet();
            List<Future<?>> calls = List.of(
                    callers.submit(() -> call(answers, () -> blocking.getForObject("http://orders/", String.class))),
                    callers.submit(() -> call(
                            answers,
                            () -> reactive.get()
                                    .retrieve()
                                    .bodyToMono(String.class)
                                    .block())));
            await().until(() -> answers.contains("o1") && answers.contains("o2"));

            killed.kill();
            muster.await("orders", 1);
            // They end only when a call fails.
            assertThat(calls).noneMatch(Future::isDone);
            assertThat(answers).containsOnly("o1", "o2");
        } finally {
            callers.shutdownNow();
            killed.close();
            other.close();
        }
    }

    private static void call(Set<String> answers, Supplier<String> request) {
        while (!Thread.currentThread().isInterrupted()) {
            answers.add(request.get());
        }
    }

    private static Child start(String name, Duration lease) {
        return Child.of(Jvm.command(List.of(), Instance.class, muster.endpoint(), name, lease.toString()))
                .start(Path.of("target", name + ".log"));
    }
}
