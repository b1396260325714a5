// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.ssh;

import dev.muster.hosts.files.FileTree;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** The program that runs on hosts, with the script that starts it. Immutable. */
public final class HostProgram {
    /** The name of the last file in the archive. The start script rejects an archive without it as incomplete. */
    private static final String END = "complete";

    private final String script;
    private final byte[] archive;
    private final List<String> prerequisites;
    private final String checksum;

    private HostProgram(String script, byte[] archive, List<String> prerequisites, String checksum) {
        this.script = script;
        this.archive = archive;
        this.prerequisites = List.copyOf(prerequisites);
        this.checksum = checksum;
    }

    /**
     * Reads the program.
     *
     * @param scripts the files that make up the start script, in order
     * @param prerequisites the programs that a host names if it lacks them and cannot start this one
     */
    public static HostProgram read(List<Path> scripts, List<Path> jars, List<String> prerequisites) throws IOException {
        StringBuilder script = new StringBuilder();
        for (Path file : scripts) {
            script.append(Files.readString(file));
        }
        Map<String, Path> files = new LinkedHashMap<>();
        jars.forEach(jar -> files.put(String.valueOf(jar.getFileName()), jar));
        files.put(END, scripts.get(scripts.size() - 1));
        return new HostProgram(script.toString(), FileTree.archiveOf(files), prerequisites, checksumOf(jars));
    }

    /**
     * Returns a checksum that identifies this build of the program. CRCs suffice, because only root can put a build on
     * a host, so there are no deliberate collisions. A cryptographic hash would delay each command.
     */
    private static String checksumOf(List<Path> jars) throws IOException {
        List<Checksum> checksums = List.of(new CRC32(), new CRC32C());
        for (Path jar : jars) {
            byte[] content = Files.readAllBytes(jar);
            checksums.forEach(checksum -> checksum.update(content));
        }
        return checksums.stream()
                .map(checksum -> HexFormat.of().toHexDigits((int) checksum.getValue()))
                .collect(Collectors.joining());
    }

    /**
     * Writes the start script, followed by a line that calls it. Bash reads no further than that line, so all later
     * bytes of the stream reach the program.
     */
    void writeScript(OutputStream out, String marker) throws IOException {
        String call = String.join(
                " ", "start", marker, checksum, Integer.toString(archive.length), String.join(" ", prerequisites));
        out.write((script + call + "; exit\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    void writeArchive(OutputStream out) throws IOException {
        out.write(archive);
        out.flush();
    }
}
