// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import dev.muster.host.rights.ResolvedPath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lets a command of a root keeper run as another user. The wrappers up to {@code setpriv} run as root, where the loader
 * and the modules of the name service obey variables such as LD_PRELOAD. So all variables pass the wrappers under
 * neutral names, and get their own names back after the switch. No value is passed as a command-line argument, because
 * all users can read those. Immutable.
 */
public final class UserSwitch {
    private static final String ENV = "/usr/bin/env";
    private static final String CARRIER = "MUSTER_V";
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** The setpriv options that keep CAP_NET_BIND_SERVICE. Changing the user clears all other capabilities. */
    private static final List<String> LOW_PORTS =
            List.of("--inh-caps=+net_bind_service", "--ambient-caps=+net_bind_service");

    private final int user;
    private final List<String> setpriv;
    private final String setsid;
    private final boolean envExpands;

    UserSwitch(Account account, boolean envExpands, boolean bindsLowPorts) throws IOException {
        this.user = account.id();
        List<String> prefix = new ArrayList<>(account.commandPrefix());
        if (bindsLowPorts) {
            prefix.addAll(1, LOW_PORTS);
        }
        this.setpriv = List.copyOf(prefix);
        this.setsid = Launcher.systemProgram("setsid").toString();
        this.envExpands = envExpands;
    }

    /**
     * Returns the switch to an account; empty if the keeper already runs as this user.
     *
     * @param bindsLowPorts whether the command may bind ports below 1024, if the keeper {@linkplain #canGrantLowPorts can grant that}
     * @throws IOException if the keeper cannot change its user
     */
    public static Optional<UserSwitch> to(Account account, boolean bindsLowPorts) throws IOException {
        return account.commandPrefix().isEmpty()
                ? Optional.empty()
                : Optional.of(new UserSwitch(
                        account,
                        Launcher.succeeds(List.of(ENV, "-S", "-i -C / --")),
                        bindsLowPorts && canGrantLowPorts()));
    }

    /**
     * Whether the keeper can pass on CAP_NET_BIND_SERVICE. False in a container without it, and with a kernel or a
     * setpriv without ambient capabilities.
     */
    public static boolean canGrantLowPorts() throws IOException {
        List<String> trial = new ArrayList<>(LOW_PORTS);
        trial.add(0, Launcher.systemProgram("setpriv").toString());
        trial.addAll(List.of("--", "/bin/sh", "-c", ":"));
        return Launcher.succeeds(trial);
    }

    /** Throws if the user could replace files in this directory, which the keeper trusts. */
    public void requireNoControlOf(Path directory) throws IOException {
        Optional<String> control = (Files.exists(directory)
                        ? ResolvedPath.withContent(directory)
                        : ResolvedPath.of(directory))
                .controlBy(user);
        if (control.isPresent()) {
            throw new IOException("the unit's user could change the keeper's files in " + directory + ": "
                    + control.get() + " (expected: a path that only root can change); move it, or use chown and chmod");
        }
    }

    /**
     * Wraps a command so that it runs as the user, in a new session without the keeper's terminal. Its environment and
     * working directory must already be set.
     */
    public void apply(ProcessBuilder command) {
        Path folder = Objects.requireNonNull(command.directory()).toPath();
        // If the user controls the path, enter the directory only after the switch. Root could be led by a link into a
        // directory that the user cannot reach.
        Optional<Path> enteredByUser = Optional.of(folder).filter(this::canRedirect);
        List<String> carriers = disguise(command.environment());
        List<String> words = new ArrayList<>(List.of(setsid));
        words.addAll(setpriv);
        words.addAll(envExpands ? restoreWithEnv(carriers, enteredByUser) : restoreWithShell(carriers, enteredByUser));
        if (command.command().get(0).contains("=")) {
            // env would take a path with "=" for a variable, so run it through setpriv, which without options only
            // executes it.
            words.addAll(List.of(setpriv.get(0), "--"));
        }
        words.addAll(command.command());
        command.command(words).directory(enteredByUser.isPresent() ? new File("/") : folder.toFile());
    }

    private boolean canRedirect(Path folder) {
        try {
            return ResolvedPath.of(folder).controlBy(user).isPresent();
        } catch (IOException unknown) {
            return true;
        }
    }

    /**
     * Moves each NAME=value into a carrier variable with a neutral name, and returns the carriers' names. The marker
     * variable also keeps its own name, because the next keeper must be able to find it at any time.
     */
    private List<String> disguise(Map<String, String> variables) {
        Map<String, String> carried = new HashMap<>(variables);
        // The shell fallback cannot set a name such as server.port, so leave it as it is. No system library reads such
        // a name.
        carried.keySet()
                .removeIf(name -> !envExpands && !SHELL_NAME.matcher(name).matches());
        variables.keySet().removeIf(name -> carried.containsKey(name) && !name.equals(Launcher.MARK_VARIABLE));
        List<String> carriers = new ArrayList<>();
        carried.forEach((name, value) -> {
            String carrier = CARRIER + carriers.size();
            carriers.add(carrier);
            variables.put(carrier, name + "=" + value);
        });
        return carriers;
    }

    /**
     * The env command that restores the variables. env expands the carriers before -i removes them, and does not split
     * their values.
     */
    private static List<String> restoreWithEnv(List<String> carriers, Optional<Path> folder) {
        List<String> words = new ArrayList<>(List.of(ENV));
        folder.ifPresent(path -> words.addAll(List.of("-C", path.toString())));
        words.add("-S");
        words.add(carriers.stream().map(name -> " ${" + name + "}").collect(Collectors.joining("", "-i --", "")));
        return words;
    }

    /** The shell command that restores the variables. A fallback for BusyBox, and coreutils before 8.30. */
    private static List<String> restoreWithShell(List<String> carriers, Optional<Path> folder) {
        String script = carriers.stream()
                .map(name -> "command export \"$" + name + "\"; unset " + name + "; ")
                .collect(Collectors.joining("", folder.isPresent() ? "cd -P \"$0\" || exit; " : "", "exec \"$@\""));
        return List.of("/bin/sh", "-c", script, folder.map(Path::toString).orElse("sh"));
    }
}
