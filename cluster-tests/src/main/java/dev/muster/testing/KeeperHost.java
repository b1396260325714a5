// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A simulated host with a keeper: its manifests, its data folder and its processes. A test declares it as a field. Each
 * test method gets a new, empty host. After the method, all keepers and their processes are killed. Not thread-safe.
 *
 * <pre>{@code
 * @RegisterExtension
 * final KeeperHost host = new KeeperHost();
 * }</pre>
 */
public final class KeeperHost implements BeforeEachCallback, AfterEachCallback {
    private static final String MAIN = "dev.muster.keeper.Main";
    private static final int TAIL_LINES = 40;
    private static final Pattern PID = Pattern.compile("\"pid\":([0-9]+)");

    private final List<Child> keepers = new ArrayList<>();
    private Path folder = Path.of("");

    /**
     * Uses the folder for temporary files, because its path is short: the path of a Unix domain socket has at most 108
     * bytes.
     */
    @Override
    public void beforeEach(ExtensionContext test) throws IOException {
        folder = Files.createTempDirectory("keeper");
    }

    /** Ends all processes. Deletes the files unless the test has failed; then prints incidents and logs. */
    @Override
    public void afterEach(ExtensionContext test) throws IOException {
        end();
        if (test.getExecutionException().isPresent()) {
            System.out.println("the files of the keeper are in " + folder);
            printTails();
            return;
        }
        // A process can create a file between the listing and its end.
        await("the files of the host are deleted").ignoreExceptions().until(this::delete);
    }

    /** Returns a folder for files of the test. */
    public Path folder() {
        return folder;
    }

    /** Writes the manifest of a unit. Only the owner can read the file, as the keeper requires. */
    public void manifest(String unit, String text) {
        try {
            Files.createDirectories(manifests());
            Path file = Files.writeString(manifests().resolve(unit + ".yaml"), text);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a keeper that connects to the cluster. */
    public Child keeper(TestCluster cluster, String... flags) {
        return keeper(Release.current(), cluster, flags);
    }

    /** Starts a keeper whose analysis of heap dumps also works under root, where it runs as a user that may not reach the build. */
    public Child keeperWithReadableAnalysis(TestCluster cluster, String... flags)
            throws IOException, InterruptedException, ClassNotFoundException {
        String copies = Jvm.copyForAllUsers(
                folder,
                Class.forName(MAIN),
                Class.forName("dev.muster.heap.Holder"),
                Class.forName("com.google.gson.Gson"));
        List<String> command = new ArrayList<>(List.of(
                Jvm.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                copies + ":" + System.getProperty("java.class.path"),
                MAIN));
        command.addAll(arguments(List.of(cluster.endpoints()), flags));
        Child keeper = Child.of(command).noInput().start(folder.resolve("keeper.log"));
        keepers.add(keeper);
        return keeper;
    }

    /** Starts a keeper of this release. */
    public Child keeper(Release release, TestCluster cluster, String... flags) {
        return keeper(release, List.of(cluster.endpoints()), flags);
    }

    /** Starts a keeper of this release with these endpoints. */
    public Child keeper(Release release, List<String> endpoints, String... flags) {
        Child keeper = release.start(folder, "keeper", MAIN, arguments(endpoints, flags));
        keepers.add(keeper);
        return keeper;
    }

    /** Returns the data folder of the keeper. */
    public Path data() {
        return folder.resolve("data");
    }

    /** Returns the state file of a unit, or an empty string if it does not exist. */
    public String unitState(String unit) {
        return text(data().resolve("units/" + unit + ".state"));
    }

    /** Returns the process id of a unit from its state file, or 0 if there is none. */
    public long pid(String unit) {
        Matcher pid = PID.matcher(unitState(unit));
        return pid.find() ? Long.parseLong(pid.group(1)) : 0;
    }

    /** Sends a request to the control socket of the keeper and returns the answer. Both are JSON. */
    public String send(String request) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(data().resolve("control")))) {
            channel.write(ByteBuffer.wrap((request + "\n").getBytes(StandardCharsets.UTF_8)));
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
            while (channel.read(buffer) >= 0) {
                answer.write(buffer.array(), 0, buffer.position());
                buffer.clear();
            }
            return answer.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path manifests() {
        return folder.resolve("manifests");
    }

    private void printTails() throws IOException {
        for (Path place : List.of(data(), folder, data().resolve("logs"))) {
            try (Stream<Path> files = Files.isDirectory(place) ? Files.list(place) : Stream.empty()) {
                for (Path log : files.filter(file -> file.toString().endsWith(".log"))
                        .sorted()
                        .toList()) {
                    List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
                    System.out.println("---- the end of " + log);
                    lines.stream().skip(Math.max(0, lines.size() - TAIL_LINES)).forEach(System.out::println);
                }
            }
        }
    }

    private void end() {
        keepers.stream().filter(Child::isAlive).forEach(Child::kill);
        try (Stream<Path> units =
                Files.isDirectory(data().resolve("units")) ? Files.list(data().resolve("units")) : Stream.empty()) {
            units.flatMap(unit -> PID.matcher(text(unit)).results())
                    .map(pid -> Long.parseLong(pid.group(1)))
                    .flatMap(pid -> ProcessHandle.of(pid).stream())
                    .flatMap(process -> Stream.concat(process.descendants(), Stream.of(process)))
                    .forEach(ProcessHandle::destroyForcibly);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean delete() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
        return true;
    }

    private static String text(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> arguments(List<String> endpoints, String... flags) {
        List<String> arguments = new ArrayList<>(List.of(
                "run", "--manifests=" + manifests(), "--data=" + data(), "--endpoints=" + String.join(",", endpoints)));
        arguments.addAll(List.of(flags));
        return arguments;
    }
}
