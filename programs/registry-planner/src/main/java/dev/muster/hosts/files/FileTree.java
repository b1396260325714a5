// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The files of a directory at one moment, as a host gets them. Links stay links. Immutable. */
public final class FileTree {
    private static final int BLOCK_KIBIBYTES = 4;

    /** Ordered by the bytes of their names, so that each directory precedes its content. */
    private final List<TreeEntry> entries;

    private FileTree(List<TreeEntry> entries) {
        this.entries =
                entries.stream().sorted(Comparator.comparing(TreeEntry::name)).toList();
    }

    /** A socket, pipe or device, which cannot be copied. */
    public static final class SpecialFileException extends FileSystemException {
        private static final long serialVersionUID = 1;

        SpecialFileException(Path file) {
            super(file.toString());
        }
    }

    /** Lists a directory with all that it contains. */
    public static FileTree ofDirectory(Path directory) throws IOException {
        Path root = directory.toRealPath();
        return new FileTree(entriesBelow(root, root));
    }

    /** Lists only these files and directories of a directory, with all that they contain except below {@code omitted}. */
    public static FileTree ofParts(Path directory, Collection<String> names, Path omitted) throws IOException {
        Path root = directory.toRealPath();
        List<TreeEntry> entries = new ArrayList<>(List.of(entry(".", root)));
        for (String name : names) {
            if (Files.exists(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                entries.addAll(entriesBelow(root.resolve(name), root));
            }
        }
        entries.removeIf(entry -> omitted.startsWith(root)
                && !omitted.equals(root)
                && entry.source().startsWith(omitted));
        return new FileTree(entries);
    }

    private static List<TreeEntry> entriesBelow(Path top, Path root) throws IOException {
        List<TreeEntry> entries = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(top)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                entries.add(entry(path.equals(root) ? "." : "./" + bytesOf(root.relativize(path)), path));
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        return entries;
    }

    /** Returns a directory that contains only this file, or the one that this link leads to. */
    public static FileTree ofFile(Path file) throws IOException {
        TreeEntry only = entry("./" + bytesOf(Objects.requireNonNull(file.getFileName())), file.toRealPath());
        return new FileTree(List.of(
                new TreeEntry(".", file, TreeEntry.Type.DIRECTORY, "", 0b111_101_101, 0, only.modified()), only));
    }

    private static TreeEntry entry(String name, Path path) throws IOException {
        PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (file.isOther()) {
            throw new SpecialFileException(path);
        }
        // The constants are in the order of the bits, the highest first.
        int permissions = file.permissions().stream()
                .mapToInt(permission ->
                        0b100_000_000 >> List.of(PosixFilePermission.values()).indexOf(permission))
                .sum();
        return new TreeEntry(
                name,
                path,
                file.isDirectory()
                        ? TreeEntry.Type.DIRECTORY
                        : file.isSymbolicLink() ? TreeEntry.Type.LINK : TreeEntry.Type.FILE,
                file.isSymbolicLink() ? bytesOf(Files.readSymbolicLink(path)) : "",
                permissions,
                file.isRegularFile() ? file.size() : 0,
                file.lastModifiedTime().toInstant());
    }

    /** Returns the bytes of a path, one in each character. Only its URI has them: the text of a path replaces invalid bytes. */
    private static String bytesOf(Path path) {
        String absolute = URLDecoder.decode(
                Path.of("/").resolve(path).toUri().getRawPath().replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        // The URI of an existing directory ends with a slash.
        int end =
                absolute.length() - (absolute.endsWith("/") && !path.toString().endsWith("/") ? 1 : 0);
        return absolute.substring(path.isAbsolute() ? 0 : 1, end);
    }

    /** Returns about how much space the files need on a disk. */
    public long kibibytes() {
        long blockBytes = BLOCK_KIBIBYTES * 1024L;
        return entries.stream()
                .mapToLong(entry -> Math.max(1, (entry.size() + blockBytes - 1) / blockBytes) * BLOCK_KIBIBYTES)
                .sum();
    }

    /**
     * Returns a checksum of the names, kinds and contents of all entries, and of which files are executable. A host
     * verifies its copy with the checksum. Release ids are derived from it, so the text that is hashed must keep the
     * format that {@code find} and {@code sha256sum} print.
     */
    public String checksum() throws IOException {
        StringBuilder text = new StringBuilder();
        entries.stream()
                .map(FileTree::description)
                .sorted()
                .forEach(line -> text.append(line).append('\0'));
        for (TreeEntry entry : entries) {
            if (entry.type() == TreeEntry.Type.FILE) {
                text.append(checksumLine(entry));
            }
        }
        return HexFormat.of().formatHex(sha256().digest(text.toString().getBytes(StandardCharsets.ISO_8859_1)));
    }

    private static String description(TreeEntry entry) {
        return switch (entry.type()) {
            case FILE -> entry.isExecutable() ? "x " + entry.name() : "f " + entry.name() + " ";
            case DIRECTORY -> "d " + entry.name() + " ";
            case LINK -> "l " + entry.name() + " " + entry.target();
        };
    }

    /** Returns the line that sha256sum prints. It begins with a backslash if the name has escapes. */
    private static String checksumLine(TreeEntry file) throws IOException {
        MessageDigest digest = sha256();
        try (InputStream content = new DigestInputStream(Files.newInputStream(file.source()), digest)) {
            content.transferTo(OutputStream.nullOutputStream());
        }
        String escaped = file.name().replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
        return (escaped.equals(file.name()) ? "" : "\\") + HexFormat.of().formatHex(digest.digest()) + "  " + escaped
                + "\n";
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }

    /**
     * Writes a tar archive in which all users can read everything, and only the owner can change anything.
     *
     * @throws UncheckedIOException if a file cannot be read, or has become shorter
     */
    public void writeArchive(OutputStream out) throws IOException {
        TarWriter archive = new TarWriter(out);
        for (TreeEntry entry : entries) {
            archive.add(entry, entry.sharedPermissions());
        }
        archive.finish();
    }

    /** Returns a tar archive of files that all users can read, each under the name that is its key. */
    public static byte[] archiveOf(Map<String, Path> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        TarWriter archive = new TarWriter(bytes);
        for (Map.Entry<String, Path> file : files.entrySet()) {
            archive.add(entry(bytesOf(Path.of(file.getKey())), file.getValue().toRealPath()), 0b110_100_100);
        }
        archive.finish();
        return bytes.toByteArray();
    }
}
