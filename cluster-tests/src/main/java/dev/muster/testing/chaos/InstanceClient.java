// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.testing.history.History;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A client that registers, updates, deregisters and looks up instances, in competition with other clients.
 * Registrations have no lease. Updates and deregistrations use the session of the client. Not thread-safe.
 */
final class InstanceClient {
    private static final String VALUE = "value";

    private final String name;
    private final MusterClient client;
    private final List<ContendedInstance> targets;
    private final History history;
    private final Random random;
    private final boolean readsOnly;
    private final Map<String, Observed> observed = new HashMap<>();
    private int values;

    InstanceClient(
            String name,
            MusterClient client,
            List<ContendedInstance> targets,
            History history,
            Random random,
            boolean readsOnly) {
        this.name = name;
        this.client = client;
        this.targets = targets;
        this.history = history;
        this.random = random;
        this.readsOnly = readsOnly;
    }

    /** The result of a lookup: the value, and the revision for a conditional update. */
    private record Observed(String value, long modifyRevision) {}

    /** Sends the next request. */
    void call() {
        ContendedInstance target = targets.get(random.nextInt(targets.size()));
        InstanceKey key = InstanceKey.of(target.service(), target.nextId());
        int choice = readsOnly ? 0 : random.nextInt(10);
        if (choice < 3) {
            get(key);
        } else if (choice < 6) {
            put(target, key);
        } else if (choice < 8) {
            cas(target, key);
        } else if (choice < 9) {
            remove(target, key);
        } else {
            get(key);
        }
    }

    private void get(InstanceKey key) {
        History.Pending call = history.begin(name, Kind.GET, name(key), "", "");
        try {
            LookupResult result =
                    client.lookup(LookupQuery.of(key.service()).id(key.id()).withNotServing());
            String value = "";
            observed.remove(name(key));
            for (ServiceInstance instance : result.instances()) {
                value = instance.metadata().getOrDefault(VALUE, "none");
                observed.put(name(key), new Observed(value, instance.listing().modifyRevision()));
            }
            call.ok(value, result.position().revision());
        } catch (MusterException e) {
            call.failed(Outcome.REFUSED);
        }
    }

    private void put(ContendedInstance target, InstanceKey key) {
        String value = nextValue();
        History.Pending call = history.begin(name, Kind.PUT, name(key), value, "");
        ServiceInstance instance =
                ServiceInstance.of(key).endpoint("grpc", "10.0.0.1", 8080).metadata(VALUE, value);
        execute(target, call, () -> client.writeDirect(Change.register(instance)));
    }

    private void cas(ContendedInstance target, InstanceKey key) {
        Observed before = observed.get(name(key));
        if (before == null) {
            get(key);
            return;
        }
        String value = nextValue();
        History.Pending call = history.begin(name, Kind.CAS, name(key), value, before.value());
        InstanceUpdate update = InstanceUpdate.none().metadata(Map.of(VALUE, value));
        execute(target, call, () -> client.write(new Change.Update(key, update, 0, before.modifyRevision())));
    }

    private void remove(ContendedInstance target, InstanceKey key) {
        History.Pending call = history.begin(name, Kind.REMOVE, name(key), "", "");
        execute(target, call, () -> client.write(Change.deregister(key)));
    }

    private static void execute(
            ContendedInstance target, History.Pending call, java.util.function.Supplier<WriteResult> write) {
        try {
            call.ok("", write.get().position().revision());
        } catch (MusterException e) {
            Outcome outcome = Outcome.of(e);
            if (outcome == Outcome.UNKNOWN) {
                target.unknown();
            }
            call.failed(outcome);
        }
    }

    private String nextValue() {
        values++;
        return name + "-" + values;
    }

    private static String name(InstanceKey key) {
        return key.service() + "/" + key.id();
    }
}
