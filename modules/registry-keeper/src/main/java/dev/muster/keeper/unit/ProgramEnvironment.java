// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Template;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.process.Launcher;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the keys {@code environment-file} and {@code user} mean at one moment. A process keeps it for its probes and commands. Immutable.
 *
 * @param variables those of the files
 * @param prefix precedes each command, to change the user
 */
record ProgramEnvironment(Map<String, String> variables, Optional<Account> account, List<String> prefix) {
    /** Tells a library in the process in which service the keeper lists it. */
    static final String LISTED_AS_VARIABLE = "MUSTER_LISTED_AS";

    static ProgramEnvironment read(Manifest manifest) throws IOException {
        return of(manifest, EnvironmentFile.read(manifest.launch().environmentFiles()));
    }

    /** For a process that runs with these variables. Its files may have changed since, or be gone. */
    static ProgramEnvironment adopted(Manifest manifest, Map<String, String> actual) throws IOException {
        Map<String, String> variables = new HashMap<>();
        try {
            variables.putAll(EnvironmentFile.read(manifest.launch().environmentFiles()));
        } catch (IOException gone) {
            variables.putAll(actual);
            variables.remove(Launcher.MARK_VARIABLE);
            variables.remove(LISTED_AS_VARIABLE);
        }
        variables.replaceAll(actual::getOrDefault);
        return of(manifest, variables);
    }

    private static ProgramEnvironment of(Manifest manifest, Map<String, String> variables) throws IOException {
        Optional<String> user = manifest.launch().user();
        if (user.isEmpty()) {
            return new ProgramEnvironment(variables, Optional.empty(), List.of());
        }
        Account account = Account.named(user.get());
        return new ProgramEnvironment(variables, Optional.of(account), account.commandPrefix());
    }

    /** All variables. The manifest overrides its files, so that a port in a file cannot defeat {@code port: auto}. */
    Map<String, String> merge(Manifest manifest, Map<String, Integer> ports) {
        Map<String, String> all = new HashMap<>(account.map(Account::variables).orElse(Map.of()));
        all.putAll(variables);
        manifest.environment().forEach((name, value) -> all.put(name, Template.fill(value, ports)));
        all.put("MUSTER_UNIT", manifest.unit());
        return all;
    }

    /** Without these keys, a probe gets nothing of the unit, as up to release 0.5.0. */
    void setUpProbe(ProcessBuilder probe, Manifest manifest, Map<String, Integer> ports) {
        if (account.isPresent() || !manifest.launch().environmentFiles().isEmpty()) {
            probe.command(Stream.concat(prefix.stream(), probe.command().stream())
                            .toList())
                    .directory(manifest.folder().toFile())
                    .environment()
                    .putAll(merge(manifest, ports));
        }
    }

    @Override
    public String toString() {
        return "variables " + variables.keySet();
    }
}
