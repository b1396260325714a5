// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Registers the regular backups in a folder as an instance of the service {@code muster/backup}, for {@code muster status}
 * and the metrics of the nodes. It is STARTING until the first report, UP after a good round, and DOWN while there is a
 * problem. Thread-safe.
 */
final class RegularBackupRegistration implements AutoCloseable {
    /** Maximum length of the problem text, which leaves room for the other metadata within the limit of the registry. */
    private static final int MAX_PROBLEM_CHARS = 500;

    private final MusterClient client;
    private final ServiceInstance folder;
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();
    private volatile CompletableFuture<Void> registered = new CompletableFuture<>();
    private Registration registration;
    private BackupRound.Result reported = new BackupRound.Result(Optional.empty(), 0, "");
    private InstanceStatus status = InstanceStatus.STARTING;

    private RegularBackupRegistration(MusterClient client, ServiceInstance instance) {
        this.client = client;
        this.folder = instance;
        this.registration = announce(instance);
    }

    /** Starts to register the folder and returns at once. */
    static RegularBackupRegistration announce(MusterClient client, Path folder, Duration interval) {
        return new RegularBackupRegistration(
                client, BackupInstance.regular(folder, interval).status(InstanceStatus.STARTING));
    }

    /** Completes when another process has registered the same folder, which is then responsible for it. */
    CompletableFuture<Void> replaced() {
        return replaced;
    }

    /** Completes when the folder is registered, for the first time or again, after the last {@link #forgetRegistered}. */
    CompletableFuture<Void> registered() {
        return registered;
    }

    void forgetRegistered() {
        registered = new CompletableFuture<>();
    }

    /** Publishes the result of a round. Returns at once; the client repeats it until the registry has it. */
    synchronized void report(BackupRound.Result result) {
        status = result.problem().isEmpty() ? InstanceStatus.UP : InstanceStatus.DOWN;
        publish(result);
    }

    /** Publishes a problem of a round that still runs. */
    synchronized void reportProblem(String problem) {
        report(new BackupRound.Result(reported.newest(), reported.foreign(), problem));
    }

    /** Publishes the backups of a round that still runs. Status and problem stay, because the round can still fail. */
    synchronized void reportSaved(GoodBackups newest) {
        if (!reported.newest().equals(Optional.of(newest))) {
            publish(new BackupRound.Result(Optional.of(newest), reported.foreign(), reported.problem()));
        }
    }

    private void publish(BackupRound.Result result) {
        reported = result;
        Map<String, String> metadata = new TreeMap<>(result.newest()
                .map(newest -> BackupInstance.withLastGood(folder, newest))
                .orElse(folder)
                .metadata());
        if (result.foreign() > 0) {
            metadata.put(BackupNames.FOREIGN, Integer.toString(result.foreign()));
        }
        if (!result.problem().isEmpty()) {
            metadata.put(BackupNames.PROBLEM, shorten(result.problem()));
        }
        if (registration.state() == Registration.State.REFUSED) {
            // Register again: the client does not retry, but an operator may have granted the permission since.
            registration = announce(registration.instance().metadata(metadata).status(status));
        } else {
            var _ = registration.updateAsync(
                    InstanceUpdate.none().status(status).metadata(metadata));
        }
    }

    /** Deregisters the folder. */
    @Override
    public synchronized void close() {
        registration.close();
    }

    private Registration announce(ServiceInstance instance) {
        Registration announced = client.announce(instance);
        var _ = announced.onState(state -> {
            if (state == Registration.State.FENCED) {
                replaced.complete(null);
            } else if (state == Registration.State.REGISTERED) {
                registered.complete(null);
            }
        });
        return announced;
    }

    private static String shorten(String problem) {
        return problem.length() <= MAX_PROBLEM_CHARS ? problem : problem.substring(0, MAX_PROBLEM_CHARS) + "...";
    }
}
