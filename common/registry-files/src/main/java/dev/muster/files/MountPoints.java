// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The mount points that this process sees, including bind mounts. Knows none on a system without {@code /proc}. Stateless. */
public final class MountPoints {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_FIELD = 4;

    /** The table has spaces, tabs, line feeds and backslashes as three octal digits. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private MountPoints() {}

    /** Fails if a directory is a mount point or contains one. Does not follow a link that has this path. */
    public static void requireNoneIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) || !Files.exists(TABLE)) {
            return;
        }
        String prefix = directory.toRealPath() + "/";
        for (String line : new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8).split("\n", -1)) {
            String[] fields = line.split(" ", -1);
            String point = fields.length > MOUNT_POINT_FIELD ? unescape(fields[MOUNT_POINT_FIELD]) : "";
            if ((point + "/").startsWith(prefix)) {
                throw refusal(point);
            }
        }
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }

    static FileSystemException refusal(String point) {
        return new FileSystemException(
                point, null, "is a mount point (expected: none in a directory that Muster deletes); unmount it");
    }
}
