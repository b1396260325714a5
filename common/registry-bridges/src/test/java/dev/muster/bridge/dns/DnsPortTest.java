// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import static dev.muster.bridge.States.endpoint;
import static dev.muster.bridge.States.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.QuorumContact;
import dev.muster.bridge.States;
import dev.muster.bridge.dns.DnsClient.Answer;
import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.memory.BoundedCache;
import dev.muster.support.Seeds;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.Status;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DnsPortTest {
    private static final int NO_ERROR = 0;
    private static final int SERVER_FAILURE = 2;
    private static final int NO_SUCH_NAME = 3;
    private static final int REFUSED = 5;
    private static final int TRUNCATED = 0x0200;

    private volatile RegistryState state = States.of(List.of(
            instance("orders", "o1", "10.0.0.5", 8080)
                    .putMetadata("tags", "v1,Edge,a.b")
                    .addEndpoints(endpoint("grpc", "10.0.0.5", 9090))
                    .build(),
            instance("orders", "o2", "fd00::6", 8080)
                    .setWeight(50)
                    .putMetadata("tags", "v2")
                    .build(),
            instance("orders", "o3", "orders-3.example", 8080).build(),
            instance("orders", "o4", "10.0.0.7", 8080)
                    .setStatus(Status.STATUS_DRAINING)
                    .putMetadata("tags", "v1")
                    .build(),
            instance("orders", "o5", "10.0.0.8", 8080).setWeight(0).build(),
            instance("idle", "i1", "10.0.0.9", 80).setStatus(Status.STATUS_DOWN).build(),
            instance("com.example.billing", "b1", "10.0.0.1", 80).build(),
            inNamespace("test", "orders", "10.0.9.1"),
            inNamespace("eu.west.prod", "orders", "10.0.9.2"),
            inNamespace("prod", "a.orders.eu.west", "10.0.9.3"),
            inNamespace("b.c", "a", "10.0.9.4"),
            inNamespace("c", "a.b", "10.0.9.5")));
    private volatile QuorumContact contact = QuorumContact.CURRENT;
    private DnsPort port;
    private DnsClient client;

    @BeforeEach
    void open() throws IOException {
        port = DnsPort.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                zones(),
                () -> Integer.MAX_VALUE,
                address -> States.reader(() -> state, () -> {}, () -> contact));
        client = new DnsClient(port.port());
    }

    private static Zones zones() {
        return new Zones(List.of("consul", "sd.consul"), "dc1", () -> 0, new BoundedCache(() -> 32 << 20));
    }

    private static Instance inNamespace(String namespace, String service, String host) {
        return instance(service, "i1", host, 80)
                .setKey(InstanceKey.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setId("i1"))
                .build();
    }

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void nodeThatIsCutOffAnswersLate() throws IOException {
        contact = new QuorumContact(Duration.ofMinutes(1), true);
        long asked = System.nanoTime();

        assertThat(client.ask("orders.service.muster", 1).answers()).containsExactly("A 10.0.0.5");

        assertThat(Duration.ofNanos(System.nanoTime() - asked).toMillis())
                .isGreaterThanOrEqualTo(DnsPort.CUT_OFF_DELAY_MILLIS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders.service.muster | 1 | A 10.0.0.5",
                "orders.service.muster | 28 | AAAA fd00:0:0:0:0:0:0:6",
                "orders.test.ns.muster | 1 | A 10.0.9.1",
                "com.example.billing.service.muster | 1 | A 10.0.0.1",
                "_com.example.billing._tcp.service.muster | 33 | SRV 0 25600 80 0a000001.addr.muster.",
                "_grpc._tcp.orders.service.muster | 33 | SRV 0 25600 9090 0a000005.addr.muster.",
                "_orders._tcp.test.ns.muster | 33 | SRV 0 25600 80 0a000901.addr.muster.",
                "0a000005.addr.muster | 1 | A 10.0.0.5",
                "fd000000000000000000000000000006.addr.muster | 28 | AAAA fd00:0:0:0:0:0:0:6",
                "muster | 6 | SOA muster.",
                "muster | 2 | NS 7f000001.addr.muster.",
                "orders.eu.west.prod.ns.muster | 1 | A 10.0.9.2",
                "_orders._tcp.eu.west.prod.ns.muster | 33 | SRV 0 25600 80 0a000902.addr.muster.",
                "_http._tcp.orders.eu.west.prod.ns.muster | 33 | SRV 0 25600 80 0a000902.addr.muster.",
                "a.orders.eu.west.prod.ns.muster | 1 | A 10.0.9.3",
                "a.b.c.ns.muster | 1 | A 10.0.9.5",
                "orders.service.consul | 1 | A 10.0.0.5",
                "Orders.service.DC1.consul | 28 | AAAA fd00:0:0:0:0:0:0:6",
                "edge.orders.service.consul | 33 | SRV 0 25600 8080 0a000005.addr.dc1.consul.",
                "a.b.orders.service.dc1.consul | 1 | A 10.0.0.5",
                "_orders._v1.service.consul | 33 | SRV 0 25600 8080 0a000005.addr.dc1.consul.",
                "_orders._v1.service.dc1.consul | 1 | A 10.0.0.5",
                "_orders._v2.dc1.consul | 28 | AAAA fd00:0:0:0:0:0:0:6",
                "_orders._tcp.consul | 1 | A 10.0.0.5",
                "0a000005.addr.consul | 1 | A 10.0.0.5",
                "v1.orders.service.sd.consul | 33 | SRV 0 25600 8080 0a000005.addr.dc1.sd.consul.",
                "consul | 6 | SOA consul.",
                "consul | 2 | NS 7f000001.addr.dc1.consul.",
            })
    void namesHaveTheirRecords(String name, int type, String record) throws IOException {
        Answer answer = client.ask(name, type);
        assertThat(answer.code()).isEqualTo(NO_ERROR);
        assertThat(answer.answers()).containsExactly(record);
    }

    @Test
    void serversHaveWeightsThatHaproxyDistinguishesAndTheAddressesOfTheirTargets() throws IOException {
        for (String name : List.of("_orders._tcp.service.muster", "orders.service.muster")) {
            Answer answer = client.ask(name, RecordType.SRV);
            assertThat(answer.answers())
                    .containsExactly(
                            "SRV 0 25600 8080 0a000005.addr.muster.",
                            "SRV 0 12800 8080 fd000000000000000000000000000006.addr.muster.",
                            "SRV 0 25600 8080 orders-3.example.");
            assertThat(answer.more()).containsExactly("A 10.0.0.5", "AAAA fd00:0:0:0:0:0:0:6");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "_orders._tcp.service.muster, 33",
        "_orders._tcp.service.consul, 33",
        "orders.service.dc1.sd.consul, 33",
        "muster, 2",
        "consul, 2"
    })
    void targetsHaveTheAddressesThatCameWithThem(String name, int type) throws IOException {
        Answer answer = client.ask(name, type);
        List<String> resolved = new ArrayList<>();
        for (String record : answer.answers()) {
            String target = record.substring(record.lastIndexOf(' ') + 1);
            resolved.addAll(client.ask(target, RecordType.A).answers());
            resolved.addAll(client.ask(target, RecordType.AAAA).answers());
        }
        assertThat(resolved).isNotEmpty().isEqualTo(answer.more());
    }

    /** A resolver that asks for one label after the other stops at the first name that is missing. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.example.billing.service.muster",
                "_com.example.billing._tcp.service.muster",
                "_http._tcp.com.example.billing.default.ns.muster",
                "_orders._tcp.eu.west.prod.ns.muster",
                "_http._tcp.a.orders.eu.west.prod.ns.muster",
                "a.b.orders.service.dc1.consul",
                "_orders._v1.service.consul",
                "_orders._v1.dc1.consul",
                "0a000005.addr.dc1.consul",
            })
    void allNamesAboveAnExistingOneExist(String name) throws IOException {
        for (String rest = name + "."; !rest.isEmpty(); rest = rest.substring(rest.indexOf('.') + 1)) {
            assertThat(client.ask(rest, RecordType.A).code()).as(rest).isEqualTo(NO_ERROR);
        }
    }

    @Test
    void namesAboveAServiceComeAndGoWithIt() throws IOException {
        assertThat(client.ask("v2.service.muster", RecordType.A).code()).isEqualTo(NO_SUCH_NAME);

        state = States.of(List.of(inNamespace("default", "my_app.v2", "10.0.0.1")));

        assertThat(client.ask("v2.service.muster", RecordType.A).code()).isEqualTo(NO_ERROR);
        assertThat(client.ask("billing.service.muster", RecordType.A).code()).isEqualTo(NO_SUCH_NAME);
    }

    @ParameterizedTest
    @CsvSource({
        "idle.service.consul, 0, SOA consul.",
        "v2.orders.service.consul, 0, SOA consul.",
        "other.orders.service.consul, 0, SOA consul.",
        "unknown.service.consul, 3, SOA consul.",
        "_unknown._tcp.service.consul, 3, SOA consul.",
        "com.example.billing.service.consul, 3, SOA consul.",
        "n1.node.consul, 3, SOA consul.",
        "orders.test.ns.consul, 3, SOA consul.",
        "unknown.service.sd.consul, 3, SOA sd.consul.",
    })
    void negativeAnswersForNamesOfConsulNameTheirZone(String name, int code, String zone) throws IOException {
        Answer answer = client.ask(name, RecordType.A);
        assertThat(answer.code()).isEqualTo(code);
        assertThat(answer.answers()).isEmpty();
        assertThat(answer.authority()).containsExactly(zone);
    }

    @ParameterizedTest
    @CsvSource({
        "orders.service.consul, 0",
        "idle.service.consul, 3",
        "billing.service.muster, 3",
        "west.prod.ns.muster, 3"
    })
    void namesRevealOnlyServicesThatAnonymousMayRead(String name, int code) throws IOException {
        AccessRule orders = AccessRule.newBuilder()
                .addPermissions(Permission.PERMISSION_READ)
                .setNamespace("default")
                .setName("orders")
                .build();
        AccessControl access = state.access()
                .with(AccessRole.newBuilder().setName("dns").addRules(orders).build())
                .with(Principal.newBuilder()
                        .setName("anonymous")
                        .addRoles("dns")
                        .build());
        state = state.toBuilder().access(access).build();

        assertThat(client.ask(name, RecordType.A).code()).isEqualTo(code);
    }

    @Test
    void aServiceOfAnotherDataCenterIsNotReportedAsMissing() throws IOException {
        assertThat(client.ask("orders.service.dc2.consul", RecordType.A).code()).isEqualTo(SERVER_FAILURE);
    }

    /** All addresses of 127.0.0.0/8 reach Linux, and its answers to 127.0.0.1 would come from 127.0.0.1. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void onTheWildcardAddressAnswersComeFromTheAddressThatWasAsked() throws IOException {
        InetAddress second = InetAddress.getByName("127.0.0.2");
        InetAddress floating = InetAddress.getByName("127.0.0.3");
        List<InetAddress> addresses = new CopyOnWriteArrayList<>(List.of(second));
        try (DnsPort wildcard = new DnsPort(
                new InetSocketAddress(0), zones(), () -> 1, address -> States.reader(() -> state), () -> addresses)) {
            assertThat(DnsClient.sourceOfAnswer(second, wildcard.port())).isEqualTo(second);

            addresses.add(floating);

            await().pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            DnsClient.sourceOfAnswer(floating, wildcard.port()).equals(floating));
        }
    }

    @Test
    void largeWeightsKeepTheirRatio() throws IOException {
        state = States.of(List.of(
                instance("web", "w1", "10.0.0.1", 80).setWeight(60_000).build(),
                instance("web", "w2", "10.0.0.2", 80).setWeight(600).build()));
        assertThat(client.ask("web.service.muster", RecordType.SRV).answers())
                .containsExactly("SRV 0 60000 80 0a000001.addr.muster.", "SRV 0 600 80 0a000002.addr.muster.");
    }

    /** After NXDOMAIN some clients ignore the records of another type, and resolvers drop everything below the name. */
    @ParameterizedTest
    @CsvSource({
        "muster, 1",
        "service.muster, 1",
        "_tcp.service.muster, 1",
        "ns.muster, 1",
        "test.ns.muster, 1",
        "addr.muster, 1",
        "_tcp.orders.service.muster, 1",
        "com.example.billing.service.muster, 28",
        "idle.service.muster, 1",
        "idle.service.muster, 33",
        "_orders._tcp.service.muster, 1",
        "_ftp._tcp.orders.service.muster, 33",
        "0a000005.addr.muster, 28",
        "orders.service.muster, 16",
    })
    void existingNamesWithoutRecordsAreNoError(String name, int type) throws IOException {
        Answer answer = client.ask(name, type);
        assertThat(answer.code()).isEqualTo(NO_ERROR);
        assertThat(answer.answers()).isEmpty();
        assertThat(answer.authority()).containsExactly("SOA muster.");
    }

    @ParameterizedTest
    @CsvSource({
        "unknown.service.muster, 3",
        "_unknown._tcp.service.muster, 3",
        "orders.other.ns.muster, 3",
        "0a00.addr.muster, 3",
        "zz000005.addr.muster, 3",
        "a.0a000005.addr.muster, 3",
        "orders.muster, 3",
        "a._tcp.orders.service.muster, 3",
        "_a._b._tcp.orders.service.muster, 3",
        "illing.service.muster, 3",
        "com.example.service.muster, 3",
        "billing.test.ns.muster, 3",
        "east.prod.ns.muster, 3",
        "orders.service.xconsul, 5",
        "example.org, 5",
        "., 5",
    })
    void unknownNamesAreMissingAndForeignOnesRefused(String name, int code) throws IOException {
        Answer answer = client.ask(name, RecordType.A);
        assertThat(answer.code()).isEqualTo(code);
        assertThat(answer.authority()).hasSize(code == NO_SUCH_NAME ? 1 : 0);
    }

    @Test
    void theAnswerRepeatsTheQuestionAndSetsOnlyItsOwnFlags() throws IOException {
        byte[] query = DnsClient.query("ORders.SerVice.muSTER", RecordType.A, 0x0130, 0);
        Answer answer = client.udp(query);
        assertThat(answer.answers()).containsExactly("A 10.0.0.5");
        assertThat(answer.flags())
                .as("response, authoritative, recursion desired")
                .isEqualTo(0x8500);
        assertThat(answer.bytes().toString(StandardCharsets.ISO_8859_1))
                .startsWith("\u0012g")
                .contains("SerVice");
    }

    @Test
    void aNodeWithoutAStateFailsSoThatClientsKeepTheirServers() throws IOException {
        state = null;
        assertThat(client.ask("orders.service.muster", RecordType.A).code()).isEqualTo(SERVER_FAILURE);
        assertThat(client.ask("example.org", RecordType.A).code()).isEqualTo(REFUSED);
    }

    @Test
    void withoutQueriesItsThreadDoesNotWork() throws IOException {
        client.ask("orders.service.muster", RecordType.A);
        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(each -> each.getName().startsWith("muster-dns"))
                .reduce((one, other) -> one.threadId() > other.threadId() ? one : other)
                .orElseThrow();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        AtomicLong nanos = new AtomicLong();
        await("no processor time")
                .during(Duration.ofMillis(400))
                .atMost(Duration.ofSeconds(10))
                .until(() -> {
                    long now = threads.getThreadCpuTime(thread.threadId());
                    return nanos.getAndSet(now) == now;
                });
    }

    @Test
    void serversThatDoNotFitAreAlwaysTheSame() throws IOException {
        state = many(500);
        Answer small = client.ask("_big._tcp.service.muster", RecordType.SRV);
        assertThat(small.bytes().size()).isLessThanOrEqualTo(512);
        assertThat(small.flags() & TRUNCATED).isNotZero();
        assertThat(small.answers()).hasSizeGreaterThanOrEqualTo(11);
        assertThat(client.ask("_big._tcp.service.muster", RecordType.SRV).answers())
                .isEqualTo(small.answers());

        Answer larger = client.udp(DnsClient.query("_big._tcp.service.muster", RecordType.SRV, 0, 4096));
        assertThat(larger.bytes().size()).isBetween(1_100, 1_232);
        assertThat(larger.answers()).startsWith(small.answers().toArray(String[]::new));
        assertThat(larger.more()).containsExactly("OPT .");
    }

    @Test
    void addressesThatDoNotFitTakeTurns() throws IOException {
        state = many(500);
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 400 && seen.size() < 500; i++) {
            Answer answer = client.ask("big.service.muster", RecordType.A);
            assertThat(answer.flags() & TRUNCATED).isNotZero();
            assertThat(answer.bytes().size()).isLessThanOrEqualTo(512);
            seen.addAll(answer.answers());
        }
        assertThat(seen).hasSize(500);
    }

    @Test
    void overTcpEachAnswerIsComplete() throws IOException {
        state = many(500);
        byte[] servers = DnsClient.query("_big._tcp.service.muster", RecordType.SRV, 0, 0);
        byte[] addresses = DnsClient.query("big.service.muster", RecordType.A, 0, 0);
        List<Answer> answers = client.tcp(servers, addresses, servers);
        assertThat(answers).extracting(answer -> answer.answers().size()).containsExactly(500, 500, 500);
        assertThat(answers.get(0).more()).hasSize(500);
        assertThat(answers).allMatch(answer -> (answer.flags() & TRUNCATED) == 0);
    }

    @Test
    void aConnectionServesOneQueryAfterTheOther() throws IOException {
        byte[] query = DnsClient.framed(DnsClient.query("orders.service.muster", RecordType.A, 0, 0));
        try (DnsClient.Connection connection = client.connect()) {
            for (int i = 0; i < 3; i++) {
                connection.send(query);
                assertThat(connection.receive().answers()).containsExactly("A 10.0.0.5");
                awaitRead();
            }
        }
    }

    @Test
    void aQueryMayBeSplitAtAnyByte() throws IOException {
        byte[] query = DnsClient.framed(DnsClient.query("orders.service.muster", RecordType.A, 0, 0));
        try (DnsClient.Connection connection = client.connect()) {
            for (int split = 1; split < query.length; split++) {
                connection.send(Arrays.copyOf(query, split));
                awaitRead();
                connection.send(Arrays.copyOfRange(query, split, query.length));
                assertThat(connection.receive().answers()).containsExactly("A 10.0.0.5");
            }
        }
    }

    @Test
    void aClientThatHasStoppedSendingGetsAllAnswers() throws IOException {
        byte[] query = DnsClient.framed(DnsClient.query("orders.service.muster", RecordType.A, 0, 0));
        int count = 1_000;
        try (DnsClient.Connection connection = client.connect()) {
            for (int i = 0; i < count; i++) {
                connection.send(query);
            }
            connection.socket().shutdownOutput();
            for (int i = 0; i < count; i++) {
                assertThat(connection.receive().answers()).containsExactly("A 10.0.0.5");
            }
        }
    }

    /** The port has one thread. When it has answered a later connection, it has read what was sent before. */
    private void awaitRead() throws IOException {
        assertThat(client.tcp(DnsClient.query("muster", RecordType.A, 0, 0))).hasSize(1);
    }

    @Test
    void anUnknownVersionOfTheExtensionIsReported() throws IOException {
        byte[] query = DnsClient.query("orders.service.muster", RecordType.A, 0, 1_232);
        query[query.length - 5] = 1;
        Answer answer = client.udp(query);
        assertThat(answer.answers()).isEmpty();
        assertThat(answer.bytes().byteAt(answer.bytes().size() - 6))
                .as("upper part of code 16")
                .isEqualTo((byte) 1);
    }

    /** An answer to an answer could go on for ever. */
    @Test
    void garbageIsAnsweredWithAnErrorOrIgnored() {
        BridgeCaller reader = States.reader(() -> state);
        DnsResponder responder = new DnsResponder(zones(), address -> reader, new SplittableRandom(1));
        Random random = new Random(Seeds.of("test.seed"));
        byte[] valid = DnsClient.query("_orders._tcp.service.muster", RecordType.SRV, 0, 4096);
        for (int i = 0; i < 50_000; i++) {
            byte[] message = valid.clone();
            for (int change = 0; change < 1 + i % 4; change++) {
                message[random.nextInt(message.length)] = (byte) random.nextInt();
            }
            Optional<byte[]> response = responder.overUdp(
                    i % 2 == 0 ? message : Arrays.copyOf(message, random.nextInt(message.length)),
                    "::1",
                    InetAddress.getLoopbackAddress());
            response.ifPresent(bytes -> assertThat(bytes.length).isBetween(12, 1_232));
            assertThat(response.isPresent() && message[2] < 0).isFalse();
        }
    }

    private static RegistryState many(int count) {
        List<Instance> instances = new ArrayList<>();
        IntStream.range(0, count)
                .forEach(i -> instances.add(instance("big", "b" + i, "10.1." + i / 250 + "." + i % 250, 8080)
                        .build()));
        return States.of(instances);
    }
}
