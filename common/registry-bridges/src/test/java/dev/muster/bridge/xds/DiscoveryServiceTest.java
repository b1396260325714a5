// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import static dev.muster.bridge.States.instance;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.QuorumContact;
import dev.muster.bridge.States;
import dev.muster.bridge.xds.v3.ClusterLoadAssignment;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.bridge.xds.v3.ErrorDetail;
import dev.muster.bridge.xds.v3.Node;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.name.ServiceName;
import dev.muster.memory.MemoryBudget;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Reason;
import dev.muster.v1.Status;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DiscoveryServiceTest {
    private static final int CLIENT_LIMIT_BYTES = 4 * 1024 * 1024;
    /** Enough for one client with as many and as long names as possible: 3 MB for clients. */
    private static final int HEAP_BYTES = 5_340_000;

    private volatile Supplier<RegistryState> state = () -> States.of(List.of());
    private volatile Runnable onRequest = () -> {};
    private volatile QuorumContact contact = QuorumContact.CURRENT;
    private final BridgeCaller caller = States.reader(() -> state.get(), () -> onRequest.run(), () -> contact);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AssignmentCache resources = new AssignmentCache(warnings::add);
    private final DiscoveryService service = new DiscoveryService(
            () -> caller,
            failure -> failure instanceof Rejection rejected ? ErrorStatus.of(rejected.error()) : failure,
            resources,
            new MemoryBudget(HEAP_BYTES, () -> 0));
    private final List<Instance.Builder> registrations = new ArrayList<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(service)
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    /** Replaces all instances. They have higher revisions than those before. */
    private void registerOnly(Instance.Builder... instances) {
        registrations.add(instance("earlier", "i" + registrations.size(), "10.0.0.99", 80));
        RegistryState registered = States.of(Stream.concat(registrations.stream(), Stream.of(instances))
                .map(Instance.Builder::build)
                .toList());
        state = () -> registered;
        service.onChange();
    }

    @Test
    void anyNameLeadsToItsInstances() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.5", 80));
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.LISTENER, "", "orders", "no such service");
        DiscoveryResponse listeners = client.next();
        assertThat(listeners.getTypeUrl()).isEqualTo(ResourceType.LISTENER.url());
        assertThat(listeners.getResourcesList()).hasSize(2);
        client.send(ResourceType.LISTENER, listeners.getNonce(), "orders", "no such service");

        client.send(ResourceType.CLUSTER, "", "orders");
        DiscoveryResponse clusters = client.next();
        assertThat(clusters.getResourcesList()).containsExactly(RouteResources.cluster("orders"));

        client.send(ResourceType.ASSIGNMENT, "", "orders", "no such service");
        List<ClusterLoadAssignment> assignments = client.nextAssignments();
        assertThat(addresses(assignments.get(0))).containsExactly("10.0.0.5:80");
        assertThat(assignments.get(1).getClusterName()).isEqualTo("no such service");
        assertThat(assignments.get(1).getEndpointsList()).isEmpty();
    }

    @Test
    void changesAreSentToThoseWhoFollowTheService() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.5", 80), instance("web", "w1", "10.0.0.6", 80));
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "orders", "web");
        assertThat(client.nextAssignments()).hasSize(2);

        registerOnly(instance("orders", "o1", "10.0.0.5", 80), instance("web", "w1", "10.0.0.7", 80));

        List<ClusterLoadAssignment> changed = client.nextAssignments();
        assertThat(changed).hasSize(1);
        assertThat(addresses(changed.get(0))).containsExactly("10.0.0.7:80");
    }

    @Test
    void onlyFurtherNamesNeedAResponse() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "a", "b");
        String first = client.next().getNonce();

        client.send(ResourceType.ASSIGNMENT, first, "a", "b");
        client.send(ResourceType.ASSIGNMENT, first, "a");
        client.send(ResourceType.ASSIGNMENT, first, "a", "b", "c");

        assertThat(client.nextAssignments())
                .extracting(ClusterLoadAssignment::getClusterName)
                .containsExactly("b", "c");
    }

    @Test
    void requestsThatPrecedeTheLastResponseGetNoAnswer() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "a");
        String first = client.next().getNonce();
        client.send(ResourceType.ASSIGNMENT, first, "a", "b");
        String second = client.next().getNonce();

        client.send(ResourceType.ASSIGNMENT, first, "a", "b", "c");
        client.send(ResourceType.ASSIGNMENT, second, "a", "b", "d");

        assertThat(namesOfNext(client)).containsExactly("d");
    }

    /** The client has forgotten the resource, whether or not its request was current. */
    @ParameterizedTest
    @EnumSource
    void nameThatReturnsIsSentAgain(ResourceType type) throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(type, "", "a");
        String first = client.next().getNonce();
        client.send(type, first, "a", "b");
        String second = client.next().getNonce();

        client.send(type, first, "b");
        client.send(type, second, "a", "b");

        assertThat(client.next().getResourcesCount()).isEqualTo(type == ResourceType.ASSIGNMENT ? 1 : 2);
    }

    /** Envoy does not use a changed cluster before it has received the assignment again. */
    @Test
    void requestThatIsRepeatedAfterTheAcknowledgementIsAnsweredOnce() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "a", "b");
        String first = client.next().getNonce();
        client.send(ResourceType.ASSIGNMENT, first, "a", "b");

        client.send(ResourceType.ASSIGNMENT, first, "b", "a");

        DiscoveryResponse again = client.next();
        assertThat(again.getResourcesCount()).isEqualTo(2);
        client.send(ResourceType.ASSIGNMENT, again.getNonce(), "a", "b");
        client.send(ResourceType.CLUSTER, "", "a");
        assertThat(client.next().getTypeUrl()).isEqualTo(ResourceType.CLUSTER.url());
    }

    @Test
    void repeatedRequestThatCrossesAResponseIsAnsweredAfterItsAcknowledgement() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "orders", "web");
        String first = client.next().getNonce();
        client.send(ResourceType.ASSIGNMENT, first, "orders", "web");
        registerOnly(instance("web", "w1", "10.0.0.6", 80));
        String second = client.next().getNonce();

        client.send(ResourceType.ASSIGNMENT, first, "orders", "web");
        client.send(ResourceType.ASSIGNMENT, second, "orders", "web");

        assertThat(namesOfNext(client)).contains("orders");
    }

    /** It sends one request for all clusters of a file that were added or changed. */
    @Test
    void envoyGetsAllAssignmentsWithAFurtherOne() throws InterruptedException {
        DiscoveryClient envoy = envoy("a");
        String first = envoy.next().getNonce();
        envoy.send(ResourceType.ASSIGNMENT, first, "a");

        envoy.send(ResourceType.ASSIGNMENT, first, "a", "b");

        assertThat(namesOfNext(envoy)).containsExactly("a", "b");
    }

    @Test
    void grpcGetsALocalityForEachZoneAndWeightAndEnvoyOneForEachZone() throws InterruptedException {
        registerOnly(
                instance("orders", "o1", "10.0.0.1", 80).setZone("a"),
                instance("orders", "o2", "10.0.0.2", 80).setZone("a"),
                instance("orders", "o3", "10.0.0.3", 80).setZone("a").setWeight(1),
                instance("orders", "o4", "10.0.0.4", 80).setZone("b").setWeight(1));
        DiscoveryClient grpc = new DiscoveryClient(channel);
        grpc.send(ResourceType.ASSIGNMENT, "", "orders");

        assertThat(localities(grpc)).containsExactly("a/ 200 [100, 100]", "a/weight-1 1 [1]", "b/weight-1 1 [1]");
        assertThat(localities(envoy("orders"))).containsExactly("a/ 201 [1, 100, 100]", "b/ 1 [1]");
    }

    @Test
    void onlyJavaGetsAnUnreachableEndpointInPlaceOfNone() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.1", 80).setWeight(1));
        DiscoveryClient java = follow("gRPC Java", "orders");
        List<DiscoveryClient> others = List.of(follow("gRPC Node Pure JS", "orders"), envoy("orders"));
        assertThat(localities(java)).containsExactly("/weight-1 1 [1]");
        for (DiscoveryClient other : others) {
            assertThat(localities(other)).hasSize(1);
        }

        registerOnly();

        assertThat(addresses(java.nextAssignments().get(0))).containsExactly("127.0.0.1:0");
        for (DiscoveryClient other : others) {
            assertThat(localities(other)).isEmpty();
        }
    }

    @Test
    void instanceWithAHostNameCausesOneWarningForItsService() throws InterruptedException {
        registerOnly(instance("orders", "o1", "alpha.test", 80), instance("web", "w1", "10.0.0.6", 80));
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "orders", "web");
        assertThat(client.nextAssignments()).hasSize(2);

        registerOnly(instance("orders", "o1", "alpha.test", 80), instance("orders", "o2", "10.0.0.5", 80));

        assertThat(addresses(client.nextAssignments().get(0))).containsExactly("10.0.0.5:80");
        assertThat(warnings).singleElement().asString().contains("default/orders", "alpha.test", "IP addresses");
    }

    private DiscoveryClient envoy(String name) {
        return follow("envoy", name);
    }

    private DiscoveryClient follow(String userAgent, String name) {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(DiscoveryClient.request(ResourceType.ASSIGNMENT, "", name)
                .setNode(Node.newBuilder().setUserAgentName(userAgent))
                .build());
        return client;
    }

    /** Returns the localities of the next assignment: the name, the weight, and the weights of the endpoints. */
    private static List<String> localities(DiscoveryClient client) throws InterruptedException {
        return client.nextAssignments().get(0).getEndpointsList().stream()
                .map(each ->
                        each.getLocality().getZone() + "/" + each.getLocality().getSubZone() + " "
                                + each.getLoadBalancingWeight().getValue() + " "
                                + each.getLbEndpointsList().stream()
                                        .map(endpoint -> endpoint.getLoadBalancingWeight()
                                                .getValue())
                                        .sorted()
                                        .toList())
                .toList();
    }

    private static List<String> namesOfNext(DiscoveryClient client) throws InterruptedException {
        return client.nextAssignments().stream()
                .map(ClusterLoadAssignment::getClusterName)
                .toList();
    }

    /** Older versions of Envoy and of gRPC for Node.js keep the nonce when they connect again. */
    @Test
    void theFirstRequestMayHaveTheNonceOfAnEarlierStream() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.ASSIGNMENT, "17", "orders");

        assertThat(client.nextAssignments()).hasSize(1);
    }

    @Test
    void namesAndNamespacesHaveALongestLength() {
        DiscoveryClient name = new DiscoveryClient(channel);
        name.send(ResourceType.ASSIGNMENT, "", names(1)[0] + "x");
        DiscoveryClient namespace = new DiscoveryClient(channel);
        namespace.send(DiscoveryClient.request(ResourceType.ASSIGNMENT, "", "orders")
                .setNode(Node.newBuilder().setCluster("n".repeat(Limits.MAX_NAME_CHARS + 1)))
                .build());

        assertThat(name.awaitEnd().getDescription()).contains("resource_names", "at most 267 bytes");
        assertThat(namespace.awaitEnd().getDescription()).contains("node.cluster", "at most 128 bytes");
    }

    @Test
    void namesThatNobodyFollowsAreForgottenWithoutAChange() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        for (int i = 0; i < 100; i++) {
            client.send(ResourceType.ASSIGNMENT, "", "service-" + i);
            assertThat(client.nextAssignments()).hasSize(1);
        }

        assertThat(resources.size()).isLessThanOrEqualTo(3);
    }

    @Test
    void allNamesOfAServiceShareItsEndpoints() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.5", 80));
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.ASSIGNMENT, "", "orders", "ORDERS", "orders.default.ns.muster");

        assertThat(client.nextAssignments())
                .allSatisfy(assignment -> assertThat(addresses(assignment)).containsExactly("10.0.0.5:80"))
                .extracting(ClusterLoadAssignment::getClusterName)
                .containsExactly("orders", "ORDERS", "orders.default.ns.muster");
        assertThat(resources.size()).isOne();
    }

    @Test
    void theNamesOfAllClientsHaveBoundedMemory() throws InterruptedException {
        String[] many = names(DiscoveryStream.MAX_NAMES);
        DiscoveryClient first = new DiscoveryClient(channel);
        first.send(ResourceType.CLUSTER, "", many);
        assertThat(first.next().getResourcesCount()).isEqualTo(many.length);

        DiscoveryClient second = new DiscoveryClient(channel);
        second.send(ResourceType.CLUSTER, "", many);
        assertThat(second.awaitEnd().getDescription()).contains("no memory for the names");

        first.complete();
        DiscoveryClient third = new DiscoveryClient(channel);
        third.send(ResourceType.CLUSTER, "", many);
        assertThat(third.next().getResourcesCount()).isEqualTo(many.length);
    }

    @Test
    void anErrorEndsOneStreamOnly() throws InterruptedException {
        DiscoveryClient other = new DiscoveryClient(channel);
        other.send(ResourceType.ASSIGNMENT, "", "orders");
        assertThat(other.nextAssignments()).hasSize(1);
        onRequest = () -> {
            throw new StackOverflowError("thrown by a test");
        };

        DiscoveryClient failing = new DiscoveryClient(channel);
        failing.send(ResourceType.ASSIGNMENT, "", "orders");

        assertThat(failing.awaitEnd().isOk()).isFalse();
        registerOnly(instance("orders", "o1", "10.0.0.5", 80));
        assertThat(addresses(other.nextAssignments().get(0))).containsExactly("10.0.0.5:80");
    }

    @Test
    void listenersAndClustersAreAlwaysComplete() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.CLUSTER, "", "a");
        String first = client.next().getNonce();

        client.send(ResourceType.CLUSTER, first, "a", "b");

        assertThat(client.next().getResourcesList())
                .containsExactly(RouteResources.cluster("a"), RouteResources.cluster("b"));
    }

    @Test
    void rejectedResponseIsNotRepeated() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.5", 80));
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "orders");
        String rejected = client.next().getNonce();

        client.send(DiscoveryClient.request(ResourceType.ASSIGNMENT, rejected, "orders")
                .setErrorDetail(ErrorDetail.newBuilder().setMessage("a test\nrejects this"))
                .build());
        client.send(ResourceType.CLUSTER, "", "orders");

        assertThat(client.next().getTypeUrl()).isEqualTo(ResourceType.CLUSTER.url());
        registerOnly(instance("orders", "o1", "10.0.0.6", 80));
        assertThat(addresses(client.nextAssignments().get(0))).containsExactly("10.0.0.6:80");
    }

    @Test
    void clientsThatAskForEverythingGetAnAnswer() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.LISTENER, "");

        assertThat(client.next().getResourcesList()).isEmpty();
    }

    @Test
    void namespaceIsThatOfTheClientOrPartOfTheName() throws InterruptedException {
        registerOnly(
                inNamespace("test", instance("orders", "o1", "10.0.0.1", 80)),
                inNamespace("prod", instance("orders", "o1", "10.0.0.2", 80)),
                inNamespace("prod", instance("eu.orders", "o1", "10.0.0.3", 80)));
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(DiscoveryClient.request(
                        ResourceType.ASSIGNMENT,
                        "",
                        "Orders",
                        "orders.prod.ns.muster",
                        "eu.orders.prod.ns.muster",
                        ".ns.muster")
                .setNode(Node.newBuilder().setCluster("test"))
                .build());

        assertThat(client.nextAssignments())
                .extracting(DiscoveryServiceTest::addresses)
                .containsExactly(List.of("10.0.0.1:80"), List.of("10.0.0.2:80"), List.of("10.0.0.3:80"), List.of());
    }

    @Test
    void tooManyNamesEndTheStream() {
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.ASSIGNMENT, "", names(DiscoveryStream.MAX_NAMES + 1));

        io.grpc.Status end = client.awaitEnd();
        assertThat(end.getCode()).isEqualTo(io.grpc.Status.Code.RESOURCE_EXHAUSTED);
        assertThat(end.getDescription()).contains("names that an xDS client follows: 2000");
    }

    @Test
    void allListenersOfAClientFitIntoOneMessage() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.LISTENER, "", names(DiscoveryStream.MAX_NAMES));

        DiscoveryResponse response = client.next();
        assertThat(response.getResourcesCount()).isEqualTo(DiscoveryStream.MAX_NAMES);
        assertThat(response.getSerializedSize()).isLessThan(CLIENT_LIMIT_BYTES);
    }

    @Test
    void largeAssignmentsComeInSeveralMessages() throws InterruptedException {
        int instances = 20_000;
        Instance.Builder[] all = IntStream.range(0, 2 * instances)
                .mapToObj(i -> instance(i % 2 == 0 ? "a" : "b", "i" + i, "10.1." + i / 250 + "." + i % 250, 80))
                .toArray(Instance.Builder[]::new);
        registerOnly(all);
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.ASSIGNMENT, "", "a", "b");

        for (String name : List.of("a", "b")) {
            DiscoveryResponse response = client.next();
            assertThat(response.getSerializedSize()).isLessThan(CLIENT_LIMIT_BYTES);
            ClusterLoadAssignment only = DiscoveryClient.assignments(response).get(0);
            assertThat(only.getClusterName()).isEqualTo(name);
            assertThat(addresses(only)).hasSize(instances);
        }
    }

    @Test
    void clientWithoutPermissionLearnsWhy() {
        state = () -> {
            throw Rejection.of(Reason.REASON_PERMISSION_DENIED, "you may not read");
        };
        DiscoveryClient client = new DiscoveryClient(channel);

        client.send(ResourceType.LISTENER, "", "orders");

        io.grpc.Status end = client.awaitEnd();
        assertThat(end.getCode()).isEqualTo(io.grpc.Status.Code.PERMISSION_DENIED);
        assertThat(end.getDescription()).contains("you may not read");
    }

    @Test
    void nodeWithoutAStateSendsItsClientsAway() throws InterruptedException {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.ASSIGNMENT, "", "orders");
        assertThat(client.nextAssignments()).hasSize(1);

        state = () -> {
            throw Rejection.of(Reason.REASON_UNAVAILABLE, "this node has no state");
        };
        service.onChange();

        assertThat(client.awaitEnd().getCode()).isEqualTo(io.grpc.Status.Code.UNAVAILABLE);
    }

    @Test
    void streamsEndWithTheNodeOrTheClient() throws InterruptedException {
        DiscoveryClient leaving = new DiscoveryClient(channel);
        leaving.complete();
        assertThat(leaving.awaitEnd().isOk()).isTrue();

        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(ResourceType.CLUSTER, "", "orders");
        assertThat(client.next().getResourcesCount()).isOne();
        service.close();
        assertThat(client.awaitEnd().getCode()).isEqualTo(io.grpc.Status.Code.UNAVAILABLE);
        assertThat(new DiscoveryClient(channel).awaitEnd().getCode()).isEqualTo(io.grpc.Status.Code.UNAVAILABLE);
    }

    @Test
    void nodeThatIsCutOffReplacesNoListWithAnOlderOne() throws InterruptedException {
        registerOnly(instance("orders", "o1", "10.0.0.5", 80));
        long revision = state.get().revision();
        assertThat(returning(revision + 1).nextAssignments()).hasSize(1);

        contact = new QuorumContact(Duration.ofMinutes(1), true);

        assertThat(returning(revision).nextAssignments()).hasSize(1);
        DiscoveryClient newer = returning(revision + 1);
        assertThat(newer.awaitEnd().getCode()).isEqualTo(io.grpc.Status.Code.UNAVAILABLE);
        assertThat(newer.waitingResponses()).isZero();
    }

    /** Returns a client that has received this revision from another node. */
    private DiscoveryClient returning(long revision) {
        DiscoveryClient client = new DiscoveryClient(channel);
        client.send(DiscoveryClient.request(ResourceType.ASSIGNMENT, "", "orders")
                .setVersionInfo(Long.toString(revision))
                .build());
        return client;
    }

    @Test
    void assignmentContainsWhatClientsAccept() {
        Instance.Builder both =
                instance("orders", "grpc", "10.0.0.1", 80).setZone("b").setWeight(7);
        both.addEndpoints(States.endpoint("grpc", "10.0.0.1", 81));
        RegistryState registered = States.of(List.of(
                both.build(),
                instance("orders", "ipv6", "fd00::1", 80)
                        .setZone("a")
                        .setWeight(2)
                        .build(),
                instance("orders", "same", "fd00:0::1", 80).setZone("a").build(),
                instance("orders", "name", "host.example.org", 80).build(),
                instance("orders", "draining", "10.0.0.2", 80)
                        .setStatus(Status.STATUS_DRAINING)
                        .build(),
                instance("orders", "starting", "10.0.0.3", 80)
                        .setStatus(Status.STATUS_STARTING)
                        .build(),
                instance("orders", "without-weight", "10.0.0.4", 80)
                        .setWeight(0)
                        .build(),
                instance("orders", "third", "10.0.0.5", 80)
                        .setZone("b")
                        .setWeight(5)
                        .build()));

        ClusterLoadAssignment assignment = DiscoveryClient.assignment(AssignmentEncoder.named(
                "Orders",
                AssignmentEncoder.endpoints(
                        registered.catalog().service(ServiceName.of("", "orders")), ClientKind.ENVOY, host -> {})));

        assertThat(assignment.getClusterName()).isEqualTo("Orders");
        assertThat(assignment.getEndpointsList())
                .extracting(zone -> zone.getLocality().getZone())
                .containsExactly("a", "b");
        assertThat(addresses(assignment)).hasSize(3).contains("10.0.0.1:81", "10.0.0.5:80");
        assertThat(assignment.getEndpoints(1).getLoadBalancingWeight().getValue())
                .isGreaterThanOrEqualTo(12);
    }

    private static Instance.Builder inNamespace(String namespace, Instance.Builder instance) {
        InstanceKey key = instance.getKey().toBuilder().setNamespace(namespace).build();
        return instance.setKey(key);
    }

    /** Returns names that are as long as possible. */
    private static String[] names(int count) {
        String namespace = "n".repeat(Limits.MAX_NAME_CHARS);
        return IntStream.range(0, count)
                .mapToObj(i -> String.format("%0" + Limits.MAX_NAME_CHARS + "d.%s.ns.muster", i, namespace))
                .toArray(String[]::new);
    }

    private static List<String> addresses(ClusterLoadAssignment assignment) {
        return assignment.getEndpointsList().stream()
                .flatMap(zone -> zone.getLbEndpointsList().stream())
                .map(each -> each.getEndpoint().getAddress().getSocketAddress())
                .map(address -> address.getAddress() + ":" + address.getPortValue())
                .toList();
    }
}
