// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.program;

import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.PortPlaceholders;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.UserSwitch;
import dev.muster.keeper.unit.context.UnitSecrets;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of the variables and the account that the keys {@code environment-file} and {@code user} resolve to. A
 * process keeps it for its probes and commands. Immutable.
 *
 * @param variables the variables from the environment files
 * @param userSwitch empty if the commands run as the keeper's user
 */
record ProgramEnvironment(Map<String, String> variables, Optional<Account> account, Optional<UserSwitch> userSwitch) {
    /** Environment variable that tells a client library in the process under which service the keeper registers it. */
    static final String LISTED_AS_VARIABLE = "MUSTER_LISTED_AS";

    /**
     * Environment variable for the cache directory. Not named MUSTER_CACHE_FOLDER, because Spring would bind that and
     * prefer it to the application's own property.
     */
    static final String CACHE_VARIABLE = "MUSTER_UNIT_CACHE";

    static ProgramEnvironment read(Manifest manifest) throws IOException {
        return of(manifest, EnvironmentFile.read(manifest.launch()));
    }

    /**
     * Determines the environment of an adopted process, whose environment files may have changed or been deleted since
     * its start. The variables are therefore taken from the running process, with one exception: if the unit's commands
     * run as root and the process has dropped its privileges, only the files are used, because a process can overwrite
     * its own variables.
     */
    static ProgramEnvironment adopted(Manifest manifest, Optional<ProcessId> process, Processes processes)
            throws IOException {
        Optional<ProcessId> running = process.filter(processes::isAlive);
        ProgramEnvironment actual =
                withActual(manifest, running.map(processes::environment).orElse(Map.of()));
        boolean wouldLendRights = actual.userSwitch.isEmpty()
                && running.filter(processes::hasFewerRights).isPresent();
        return wouldLendRights ? read(manifest) : actual;
    }

    private static ProgramEnvironment withActual(Manifest manifest, Map<String, String> actual) throws IOException {
        Map<String, String> variables = new HashMap<>();
        try {
            variables.putAll(EnvironmentFile.read(manifest.launch()));
        } catch (IOException gone) {
            variables.putAll(actual);
            variables.remove(Launcher.MARK_VARIABLE);
            variables.remove(LISTED_AS_VARIABLE);
            variables.remove(CACHE_VARIABLE);
        }
        variables.replaceAll(actual::getOrDefault);
        return of(manifest, variables);
    }

    private static ProgramEnvironment of(Manifest manifest, Map<String, String> variables) throws IOException {
        Optional<String> user = manifest.launch().user();
        if (user.isEmpty()) {
            return new ProgramEnvironment(variables, Optional.empty(), Optional.empty());
        }
        Account account = Account.named(user.get());
        return new ProgramEnvironment(
                variables,
                Optional.of(account),
                UserSwitch.to(account, manifest.defaultUser().isPresent()));
    }

    /** Adds the variables to the secrets of the unit, and returns this environment. */
    ProgramEnvironment hiddenBy(UnitSecrets secrets) {
        secrets.add(variables);
        return this;
    }

    /** The id of the unit's user; empty if that is the user of the keeper. */
    Optional<Integer> otherUser() {
        return account.filter(user -> userSwitch.isPresent()).map(Account::id);
    }

    /** All variables. The manifest overrides its files, so that a port in a file cannot defeat {@code port: auto}. */
    Map<String, String> merge(Manifest manifest, Map<String, Integer> ports) {
        Map<String, String> all = new HashMap<>(account.map(Account::variables).orElse(Map.of()));
        all.putAll(variables);
        manifest.environment().forEach((name, value) -> all.put(name, PortPlaceholders.fill(value, ports)));
        all.put("MUSTER_UNIT", manifest.unit());
        return all;
    }

    /**
     * Gives a probe command the unit's directory, variables and user. If the manifest has neither {@code user} nor
     * {@code environment-file}, the command is left unchanged, for compatibility with Muster 0.5.0 and older.
     */
    void setUpProbe(ProcessBuilder probe, Manifest manifest, Map<String, Integer> ports) {
        if (account.isPresent() || !manifest.launch().environmentFiles().isEmpty()) {
            probe.directory(manifest.folder().toFile()).environment().putAll(merge(manifest, ports));
            userSwitch.ifPresent(user -> user.apply(probe));
        }
    }

    @Override
    public String toString() {
        return "variables " + variables.keySet();
    }
}
