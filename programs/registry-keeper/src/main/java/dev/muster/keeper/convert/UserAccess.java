// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.process.Account;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Determines from the permission bits which files a non-root user can access. ACLs are not examined. Immutable. */
record UserAccess(int user, Set<Integer> groups) {
    static final int READ = 4;
    static final int EXECUTE = 1;

    private static final int TIMEOUT_SECONDS = 2;
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");
    private static final UserAccess STRANGER = new UserAccess(-1, Set.of());

    /** Looks up the uid and the groups of a user in the name service. */
    static UserAccess of(String name) throws IOException {
        Account account = Account.named(name);
        Process lookup = new ProcessBuilder("id", "-G", "--", account.name())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!lookup.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || lookup.exitValue() != 0) {
                throw new IOException("the name service did not tell the groups of user " + name);
            }
            return new UserAccess(
                    account.id(),
                    NUMBER.matcher(new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                            .results()
                            .map(group -> Integer.parseUnsignedInt(group.group()))
                            .collect(Collectors.toSet()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            lookup.destroyForcibly();
        }
    }

    /** Like {@link #of}, for a user that may not exist yet. Such a user owns nothing, and is in no group. */
    static UserAccess ofFuture(String name) {
        try {
            return of(name);
        } catch (IOException unknown) {
            return STRANGER;
        }
    }

    /**
     * Returns the path that denies the user access to a file: the first parent directory that the user cannot enter, or
     * else the file itself if the user lacks these rights for it. Empty if the user has access.
     */
    Optional<Path> obstacle(Path file, int rights) throws IOException {
        Path real = file.toRealPath();
        for (Path path : new Path[] {file.toAbsolutePath(), real}) {
            Path directory = Objects.requireNonNull(path.getRoot());
            for (Path name : path) {
                if (!allows(directory, EXECUTE)) {
                    return Optional.of(directory);
                }
                directory = directory.resolve(name);
            }
        }
        return allows(real, rights) ? Optional.empty() : Optional.of(real);
    }

    private boolean allows(Path path, int rights) throws IOException {
        Map<String, Object> all = Files.readAttributes(path, "unix:uid,gid,mode");
        int mode = (Integer) Objects.requireNonNull(all.get("mode"));
        int shift = Objects.equals(all.get("uid"), user) ? 6 : groups.contains((Integer) all.get("gid")) ? 3 : 0;
        return (mode >> shift & rights) == rights;
    }
}
