// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The users and groups of the host, as its name service knows them. */
record Accounts(LocalHost host) {
    private static final int NOT_FOUND = 2;

    /** An entry of passwd(5). */
    record User(String name, int id, String comment, String home) {}

    Optional<User> user(String nameOrId) throws IOException {
        return entry("passwd", nameOrId)
                .map(fields -> new User(fields.get(0), idOf(fields), fields.get(4), fields.get(5)));
    }

    Optional<Integer> group(String name) throws IOException {
        return entry("group", name).map(Accounts::idOf);
    }

    int userId(String name) throws IOException {
        return user(name)
                .orElseThrow(() -> new RequestFailure("there is no user " + name))
                .id();
    }

    int groupId(String name) throws IOException {
        return group(name).orElseThrow(() -> new RequestFailure("there is no group " + name));
    }

    /** Whether a file, or the target of a symbolic link, belongs to this user. */
    boolean owns(String name, Path file) throws IOException {
        return Files.exists(file) && user(name).map(User::id).equals(Optional.of(OwnedFiles.ownerOf(file)));
    }

    /** Creates a user who cannot log in, and a group of the same name, unless the user exists. */
    void create(String name, Object home, String... options) throws IOException {
        if (user(name).isEmpty()) {
            host.command(
                            "useradd",
                            "--system",
                            "--user-group",
                            "--home-dir",
                            home,
                            "--no-create-home",
                            "--shell",
                            "/usr/sbin/nologin")
                    .and(List.of(options))
                    .and(List.of(name))
                    .runSilently();
        }
    }

    /** Lets the account expire, so that cron and ssh start nothing as this user, or reverses that. Does nothing if there is no such user. */
    void setExpired(String name, boolean isExpired) throws IOException {
        if (user(name).isPresent()) {
            host.command("usermod", "--expiredate", isExpired ? "1" : "", name).runSilently();
        }
    }

    /** Prepares a program that runs with the rights of a user. */
    Command as(String user, Object... words) {
        return host.command("runuser", "-u", user, "--").and(List.of(words));
    }

    /**
     * Prepares a command that sends SIGTERM as this user. It does not run as root, because the process id may come from
     * a file that the user can write.
     */
    Command terminateAs(String user, long pid) {
        // Uses the shell's built-in kill, because a host may lack the program.
        return as(user, "sh", "-c", "kill \"$0\"", pid);
    }

    private Optional<List<String>> entry(String database, String key) throws IOException {
        Command.Result result = host.command("getent", database, key).result();
        if (result.code() == NOT_FOUND) {
            return Optional.empty();
        }
        if (result.code() != 0 || result.lines().isEmpty()) {
            throw new RequestFailure("the name service does not tell whether " + key + " is in " + database);
        }
        return Optional.of(List.of(result.lines().get(0).split(":", -1)));
    }

    private static int idOf(List<String> fields) {
        return Integer.parseUnsignedInt(fields.get(2));
    }
}
