// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.takeover;

import dev.muster.host.rights.UserIds;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.util.Optional;

/** Tells the processes and units of the default user from all others. Thread-safe. */
final class UserProcesses {
    private final Processes processes = new Processes();
    private final Account user;

    UserProcesses(Account user) {
        this.user = user;
    }

    /**
     * Whether the process is running, and its real, effective and saved uid are all that of the default user. False for
     * an id that matches no running process, because a forged id could match a later process of root.
     */
    boolean owns(ProcessId id) {
        return UserIds.of(id.pid()).equals(Optional.of(new UserIds(user.id(), user.id(), user.id())))
                && processes.isAlive(id);
    }

    /** Whether the user could signal each process whose marker begins with this journal name. */
    boolean ownsAllWithMarksOf(String journal) {
        return processes
                .findWithVariable(line -> line.startsWith(Launcher.MARK_VARIABLE + "=" + journal + "/"))
                .stream()
                .flatMap(id -> UserIds.of(id.pid()).stream())
                .allMatch(ids -> ids.acceptsSignalsOf(user.id()));
    }

    /** Whether the programs of this manifest run as the user. */
    boolean isUserOf(Manifest manifest) {
        return manifest.launch()
                .user()
                .filter(name -> name.equals(user.name()) || name.equals(user.uid()))
                .isPresent();
    }
}
