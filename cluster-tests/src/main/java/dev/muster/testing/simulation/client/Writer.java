// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.history.History;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Registers, updates, deregisters and looks up an instance, in competition with the other processes. Each epoch has instances of its own,
 * because a restore loses writes. Not thread-safe.
 */
final class Writer {
    static final String SERVICE = "contended";

    private static final String VALUE = "value";

    private final ClientProcess process;
    private final Truth truth;
    private final Map<String, ServiceInstance> lookedUp = new HashMap<>();
    private int values;

    /** The instance of one call. */
    private record Target(int epoch, Observations.Contention contention, InstanceKey key) {
        String name() {
            return key.service() + "/" + key.id();
        }
    }

    Writer(ClientProcess process) {
        this.process = process;
        this.truth = process.stage.truth;
    }

    /** Returns with what the ids of the instances of an epoch begin. */
    static String prefix(int epoch) {
        return "e" + epoch + "-";
    }

    void start() {
        process.beginAfter(process.chance(40) ? process.millis(0, 5) : process.millis(5, 4_000), this::call);
    }

    private void call() {
        int epoch = truth.newestEpoch();
        Observations.Contention contention = process.stage.observations.contention(epoch);
        Target target = new Target(
                epoch,
                contention,
                InstanceKey.of(SERVICE, prefix(epoch) + contention.target().nextId()));
        ServiceInstance known = lookedUp.get(target.name());
        String value = process.name() + "-" + ++values;
        int choice = process.random().nextInt(10);
        if (choice < 3) {
            ServiceInstance instance = ServiceInstance.of(target.key())
                    .endpoint("grpc", "10.0.0.1", 8080)
                    .metadata(VALUE, value);
            write(target, Kind.PUT, value, "", Change.register(instance));
        } else if (choice < 4) {
            write(target, Kind.REMOVE, "", "", Change.deregister(target.key()));
        } else if (choice < 6 && known != null) {
            InstanceUpdate update = InstanceUpdate.none().metadata(Map.of(VALUE, value));
            write(
                    target,
                    Kind.CAS,
                    value,
                    value(known),
                    new Change.Update(target.key(), update, 0, known.listing().modifyRevision()));
        } else {
            read(target);
        }
    }

    private void read(Target target) {
        History.Pending call = target.contention().history().begin(process.name(), Kind.GET, target.name(), "", "");
        LookupQuery query = LookupQuery.of(SERVICE).id(target.key().id()).withNotServing();
        process.when(process.client.lookupAsync(query), (result, failure) -> {
            if (result == null || truth.epoch(result.position().epochId()) != target.epoch()) {
                call.failed(Outcome.REFUSED);
                process.note(
                        Occurrence.READ_FAILED,
                        target.name() + ": " + (failure == null ? "of another epoch" : failure.getMessage()));
            } else {
                lookedUp.remove(target.name());
                result.instances().forEach(instance -> lookedUp.put(target.name(), instance));
                String value = result.instances().isEmpty()
                        ? ""
                        : value(result.instances().get(0));
                call.ok(value, result.position().revision());
                process.note(
                        Occurrence.READ_DONE,
                        target.name() + " is '" + value + "' at revision "
                                + result.position().revision());
            }
            start();
        });
    }

    private void write(Target target, Kind kind, String value, String expected, Change change) {
        History.Pending call =
                target.contention().history().begin(process.name(), kind, target.name(), value, expected);
        // The session would tie a registered instance to its lease.
        boolean inSession = kind != Kind.PUT && process.chance(70);
        String text = kind + " " + target.name() + " " + value;
        long invoked = process.now();
        Runnable ended = process.stage.observations.beginWrite(process.name());
        process.when(
                inSession ? process.client.writeAsync(change) : process.client.writeDirectAsync(change),
                (result, failure) -> {
                    ended.run();
                    if (result == null) {
                        failed(target, call, text, Objects.requireNonNull(failure));
                    } else {
                        int epoch = truth.epoch(result.position().epochId());
                        if (epoch == target.epoch()) {
                            call.ok("", result.position().revision());
                        } else {
                            call.failed(Outcome.REFUSED);
                        }
                        if (inSession) {
                            process.sighted("the result of a write", epoch, invoked);
                        }
                        process.note(
                                Occurrence.WRITE_DONE,
                                text + " at revision " + result.position().revision() + " of epoch " + epoch);
                    }
                    start();
                });
    }

    private void failed(Target target, History.Pending call, String text, MusterException failure) {
        Outcome outcome = Outcome.of(failure);
        if (outcome == Outcome.UNKNOWN) {
            target.contention().target().unknown();
            call.failed(outcome);
            process.note(Occurrence.WRITE_UNKNOWN, text + ": " + failure.getMessage());
        } else {
            // A refusal does not tell which cluster has judged the write.
            call.failed(truth.newestEpoch() == 0 ? outcome : Outcome.REFUSED);
            process.note(
                    outcome == Outcome.REFUSED ? Occurrence.WRITE_REFUSED : Occurrence.WRITE_CONFLICT,
                    text + ": " + failure.getMessage());
        }
    }

    private static String value(ServiceInstance instance) {
        return instance.metadata().getOrDefault(VALUE, "none");
    }
}
