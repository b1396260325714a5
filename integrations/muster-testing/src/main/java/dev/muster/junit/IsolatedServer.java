// SPDX-License-Identifier: Apache-2.0
package dev.muster.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code MusterTestServer} from the jars inside this one. A class loader of its own keeps its libraries apart from those of
 * the test, which may be older or newer. Thread-safe.
 */
final class IsolatedServer implements AutoCloseable {
    private static final String JARS = "META-INF/muster-server";
    private static final Class<?> TYPE = load();

    private final Object server = call(null, "start");

    String endpoint() {
        return (String) call(server, "endpoint");
    }

    void stop() {
        call(server, "stop");
    }

    void restart() {
        call(server, "restart");
    }

    @Override
    public void close() {
        call(server, "close");
    }

    private static Object call(@Nullable Object target, String method) {
        try {
            return TYPE.getMethod(method).invoke(target);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the registry of the test cannot " + method, e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("MusterTestServer has no method " + method, e);
        }
    }

    /** Loads {@code MusterTestServer} in a class loader of its own, which stays open until the process exits. */
    private static Class<?> load() {
        try {
            URL[] jars = jars().toArray(URL[]::new);
            return new URLClassLoader("muster-server", jars, ClassLoader.getPlatformClassLoader())
                    .loadClass("dev.muster.server.testing.MusterTestServer");
        } catch (IOException e) {
            throw new UncheckedIOException("the registry for tests cannot be unpacked", e);
        } catch (URISyntaxException | ClassNotFoundException e) {
            throw new LinkageError(
                    "muster-testing does not contain the registry (expected: its jar, which the phase package builds)",
                    e);
        }
    }

    private static List<URL> jars() throws IOException, URISyntaxException {
        Path self = Path.of(IsolatedServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        if (Files.isDirectory(self)) {
            return urls(self.resolve(JARS));
        }
        Path folder = Files.createTempDirectory("muster-testing");
        folder.toFile().deleteOnExit();
        try (FileSystem jar = FileSystems.newFileSystem(self);
                Stream<Path> files = Files.list(jar.getPath(JARS))) {
            for (Path file : files.toList()) {
                Path copy = folder.resolve(file.getFileName().toString());
                Files.copy(file, copy);
                copy.toFile().deleteOnExit();
            }
        }
        return urls(folder);
    }

    private static List<URL> urls(Path folder) throws IOException {
        List<URL> urls = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.toList()) {
                    urls.add(url(file));
                }
            }
        }
        return urls;
    }

    private static URL url(Path file) throws MalformedURLException {
        return file.toUri().toURL();
    }
}
