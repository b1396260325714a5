// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.load;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.load.CallLog.Answer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Registers, updates and looks up instances, with lookups and with a view. Deregisters each instance some calls later.
 */
final class InstanceCalls implements LoadProgram.Caller {
    /** The service of all instances. */
    static final String SERVICE = "load";

    /** The metadata key of the value. */
    static final String VALUE = "value";

    private static final int MAX_REGISTERED = 5;
    private static final Duration PAUSE = Duration.ofMillis(1);

    private final String name;
    private final MusterClient client;
    private final CallLog log;
    private final ServiceView view;
    private final Deque<InstanceKey> registered = new ArrayDeque<>();
    private int count;
    private long revision;

    InstanceCalls(String name, MusterClient client, CallLog log) {
        this.name = name;
        this.client = client;
        this.log = log;
        view = client.view(SERVICE);
        var _ = view.onChange(log::shown);
    }

    @Override
    public void call() {
        count++;
        InstanceKey key = InstanceKey.of(SERVICE, name + "-" + count);
        ServiceInstance instance = ServiceInstance.of(key).endpoint("grpc", "10.0.0.1", 8080);
        write(Kind.PUT, "registered", Change.register(instance.metadata(VALUE, "registered")));
        write(Kind.PUT, "updated", Change.update(key, InstanceUpdate.none().metadata(Map.of(VALUE, "updated"))));
        lookUp(client, log, key);
        log.call(
                Kind.LIST,
                SERVICE,
                "",
                () -> new Answer("", client.lookup(SERVICE).position().revision()));
        log.call("view", this::awaitView);
        registered.add(key);
        if (registered.size() > MAX_REGISTERED) {
            write(Kind.REMOVE, "", Change.deregister(registered.remove()));
        }
    }

    @Override
    public void end() {
        registered.forEach(key -> write(Kind.REMOVE, "", Change.deregister(key)));
    }

    /** Looks up one instance and prints its value. */
    static void lookUp(MusterClient client, CallLog log, InstanceKey key) {
        log.call(Kind.GET, key.toString(), "", () -> {
            var found = client.lookup(LookupQuery.of(key.service()).id(key.id()));
            return new Answer(
                    found.instances().stream()
                            .map(instance -> instance.metadata().getOrDefault(VALUE, "none"))
                            .findFirst()
                            .orElse(""),
                    found.position().revision());
        });
    }

    private void write(Kind kind, String value, Change change) {
        log.call(kind, change.key().toString(), value, () -> {
            revision = client.write(change).position().revision();
            return new Answer("", revision);
        });
    }

    /** A view that does not return the last write in time is an error, like an exception. */
    private void awaitView() {
        long start = System.nanoTime();
        while (view.revision() < revision) {
            if (System.nanoTime() - start > LoadProgram.TIMEOUT.toNanos()) {
                throw new IllegalStateException("the view is at revision " + view.revision() + " after "
                        + LoadProgram.TIMEOUT.toSeconds() + " s (expected: " + revision + ")");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
