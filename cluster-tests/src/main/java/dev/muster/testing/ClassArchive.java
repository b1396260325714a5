// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.client.Change;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.support.PortBlock;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The class path of the JVMs that tests start, and a class data sharing (CDS) archive for it. The archive more than
 * halves the start time of a node, and pays from about the fifth node on. It is created once for each class path and
 * JVM, by a node that serves some requests. The JVM archives only classes in jars, so there is no archive if the modules are
 * folders of classes. Immutable.
 */
final class ClassArchive {
    private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);
    private static final Duration TRAINING_TIMEOUT = Duration.ofSeconds(60);
    private static final String NODE = "n1";
    private static final boolean IS_WANTED = Boolean.parseBoolean(System.getProperty("cluster.test.archive", "true"));

    private final String classPath;
    private final List<String> options;

    private ClassArchive(String classPath, List<String> options) {
        this.classPath = classPath;
        this.options = options;
    }

    /** Returns the archive for a class path. Creates it if necessary. */
    static ClassArchive of(String classPathText, List<String> jvmOptions) {
        List<Path> entries = Arrays.stream(classPathText.split(File.pathSeparator))
                .map(Path::of)
                .toList();
        List<Path> jars = entries.stream().filter(Files::isRegularFile).toList();
        List<Path> folders = entries.stream().filter(Files::isDirectory).toList();
        String jarPath = joinPaths(jars);
        String classPath =
                joinPaths(Stream.concat(jars.stream(), folders.stream()).toList());
        if (!IS_WANTED
                || jars.stream().noneMatch(jar -> jar.getFileName().toString().startsWith("registry-server"))) {
            return new ClassArchive(classPath, List.of());
        }
        // Several test JVMs may need the archive at the same time. The lock lets one of them create it.
        try (FileChannel file = FileChannel.open(lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.lock();
            Path archive = TestFolders.root().resolve(identity(jars) + ".jsa");
            if (!Files.exists(archive)) {
                createArchive(archive, jarPath, jvmOptions);
            }
            return new ClassArchive(classPath, List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path lockFile() throws IOException {
        return Files.createDirectories(TestFolders.root()).resolve("class-archive.lock");
    }

    /** Returns the class path for the JVM. Archived jars come first, as the JVM requires. */
    String classPath() {
        return classPath;
    }

    /** Returns the JVM options that enable the archive. */
    List<String> options() {
        return options;
    }

    /**
     * Starts a single node, which serves some requests and archives its loaded classes when it ends. A second node would add
     * few classes and double the cost.
     */
    private static void createArchive(Path archive, String classPath, List<String> jvmOptions) throws IOException {
        long start = System.nanoTime();
        Path folder = TestFolders.fresh("class-archive");
        try (PortBlock ports = PortBlock.reserve(1)) {
            String endpoint = "127.0.0.1:" + ports.port(0);
            List<String> command = new ArrayList<>();
            command.add(Jvm.JAVA);
            command.addAll(jvmOptions);
            command.addAll(List.of("-Xlog:cds=off", "-Xlog:cds+dynamic=off", "-XX:ArchiveClassesAtExit=" + archive));
            command.addAll(List.of("-cp", classPath, TestNode.SERVER));
            command.addAll(List.of(
                    "--node=" + NODE,
                    "--data=" + folder.resolve(NODE),
                    "--listen=" + endpoint,
                    "--cluster=class-archive",
                    "--preset=local",
                    "--advertise=127.0.0.1",
                    "--peers=" + NODE + "=" + endpoint));
            try (Child node = Child.of(command).start(folder.resolve(NODE + ".log"))) {
                sendRequests(endpoint);
                node.signal("TERM");
                node.awaitExit();
            }
        }
        LOG.info("classes of a node archived in {} ms", (System.nanoTime() - start) / 1_000_000);
    }

    private static void sendRequests(String endpoint) {
        try (MusterClient client = MusterClient.builder()
                .endpoints(endpoint)
                .requestTimeout(TRAINING_TIMEOUT)
                .connect()) {
            client.write(Change.register(ServiceInstance.of("trained", "a").endpoint("grpc", "h", 1)));
            client.lookup(LookupQuery.of("trained"));
            client.cluster().status();
        }
    }

    private static String identity(List<Path> jars) throws IOException {
        StringBuilder text = new StringBuilder(System.getProperty("java.vm.version"));
        for (Path jar : jars) {
            text.append('\n').append(jar).append(' ').append(Files.getLastModifiedTime(jar));
        }
        return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String joinPaths(List<Path> entries) {
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
