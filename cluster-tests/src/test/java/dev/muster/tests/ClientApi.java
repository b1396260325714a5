// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import dev.muster.client.Backups;
import dev.muster.client.Candidate;
import dev.muster.client.Change;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.Consistency;
import dev.muster.client.EventLog;
import dev.muster.client.EventPair;
import dev.muster.client.EventQuery;
import dev.muster.client.EventStream;
import dev.muster.client.InstanceSelector;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Key;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.LockRequest;
import dev.muster.client.LookupQuery;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Position;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceView;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * All methods of the client API, with valid arguments. The methods are found by reflection, so new ones are included
 * automatically. If a new method has a parameter of an unknown type, the test fails until {@link #argumentFor} supports
 * the type.
 */
final class ClientApi {
    private final Map<Class<?>, Object> objects = new LinkedHashMap<>();
    private final List<Method> methods;
    private final String endpoint;

    /** Creates the objects of the API with this client, which is connected to this endpoint. */
    ClientApi(MusterClient muster, String endpoint) {
        this.endpoint = endpoint;
        objects.put(MusterClient.class, muster);
        objects.put(Registration.class, muster.announce(instance("kept")));
        objects.put(ServiceView.class, muster.view("orders"));
        objects.put(Keyspace.class, muster.keyspace("invoice"));
        objects.put(Keyspaces.class, muster.keyspaces());
        objects.put(EventLog.class, muster.events());
        objects.put(EventStream.class, muster.events().tail(EventQuery.all(), event -> {}));
        objects.put(ClusterAdmin.class, muster.cluster());
        objects.put(Backups.class, muster.backups());
        methods = objects.keySet().stream()
                .flatMap(type -> Arrays.stream(type.getMethods()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toGenericString))
                .toList();
    }

    /** Returns one call of each method except {@code close}. */
    List<ClientCall> calls() {
        return methods.stream()
                .filter(method -> !method.getName().equals("close"))
                .map(this::call)
                .toList();
    }

    /** Returns a random call of any method except {@code MusterClient.close}. One in ten object arguments is null. */
    ClientCall randomCall(RandomGenerator random) {
        ClientCall call = call(methods.get(random.nextInt(methods.size())));
        for (int i = 0; i < call.arguments().size(); i++) {
            if (random.nextInt(10) == 0 && call.isObject(i)) {
                call = call.withNull(i);
            }
        }
        return call.target() instanceof MusterClient && call.method().getName().equals("close")
                ? randomCall(random)
                : call;
    }

    private ClientCall call(Method method) {
        return new ClientCall(
                objects.get(method.getDeclaringClass()),
                method,
                Arrays.stream(method.getParameters()).map(this::argumentFor).toList());
    }

    private static void ignore(Object event) {}

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of("orders", id).endpoint("http", "127.0.0.1", 80);
    }

    private Object argumentFor(Parameter parameter) {
        Map<Class<?>, Object> byType = Map.ofEntries(
                Map.entry(int.class, 5),
                Map.entry(long.class, 0L),
                Map.entry(byte[].class, new byte[0]),
                Map.entry(List.class, List.of(Change.register(instance("written")))),
                Map.entry(Optional.class, Optional.empty()),
                Map.entry(Consumer.class, (Consumer<Object>) ClientApi::ignore),
                Map.entry(Duration.class, Duration.ofMillis(10)),
                Map.entry(Instant.class, Instant.EPOCH),
                Map.entry(OutputStream.class, OutputStream.nullOutputStream()),
                Map.entry(Backups.Follower.class, new CancellingFollower()),
                Map.entry(Change.class, Change.register(instance("written"))),
                Map.entry(Consistency.class, Consistency.LINEARIZABLE),
                Map.entry(EventPair.Name.class, new EventPair.Name("owner", "pair")),
                Map.entry(EventQuery.class, EventQuery.all()),
                Map.entry(InstanceSelector.class, InstanceSelector.parse("!canary")),
                Map.entry(InstanceStatus.class, InstanceStatus.UP),
                Map.entry(InstanceUpdate.class, InstanceUpdate.none().weight(7)),
                Map.entry(Key.class, Key.of(1_000)),
                Map.entry(KeyspaceSpec.class, KeyspaceSpec.of("invoice")),
                Map.entry(KeyspaceDefinition.class, KeyspaceSpec.of("order").rate(1_000)),
                Map.entry(KeyspaceUpdate.class, KeyspaceUpdate.none().rate(1_000)),
                Map.entry(LockRequest.class, LockRequest.of("more")),
                Map.entry(Candidate.class, new IdleCandidate()),
                Map.entry(ServiceQuery.class, ServiceQuery.all()),
                Map.entry(LookupQuery.class, LookupQuery.of("orders")),
                Map.entry(Moment.class, Moment.of(1)),
                Map.entry(ServiceInstance.class, instance("more")));
        Map<String, String> texts =
                Map.of("claim", "", "endpoint", endpoint, "kind", "deployed", "name", "invoice", "service", "orders");
        if (parameter.getDeclaringExecutable().getName().equals("replace")) {
            return instance("kept");
        }
        if (parameter.getName().equals("endpoints")) {
            return List.of(endpoint);
        }
        Object argument = parameter.getType() == String.class
                ? texts.getOrDefault(parameter.getName(), "")
                : byType.get(parameter.getType());
        if (argument == null) {
            throw new AssertionError("no argument for " + parameter + " of " + parameter.getDeclaringExecutable());
        }
        return argument;
    }

    private static final class IdleCandidate implements Candidate {
        @Override
        public void onElected(long token) {}

        @Override
        public void onLost() {}
    }

    /** Cancels the backup at the first notification. */
    private static final class CancellingFollower implements Backups.Follower {
        @Override
        public boolean frame(Position position, byte[] piece) {
            return false;
        }

        @Override
        public boolean away(MusterException why) {
            return false;
        }
    }
}
