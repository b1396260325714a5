// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A service that runs out of heap after a request of {@code /oom}, and out of stack after {@code /soe}. With {@code
 * ?caught=true} it catches the error; otherwise the error ends the thread. The process continues in both cases. Depends
 * only on the JDK.
 *
 * <p>{@code /heap} returns the maximum heap. The service opens no port while the file exists that the system property
 * {@code hold} names.
 */
final class MemoryErrorService {
    private static final List<Object> CHUNKS = new ArrayList<>();

    /** Large, so that other requests still find memory when a chunk does not. */
    private static final int CHUNK_BYTES = 1 << 22;

    private static final int THREADS = 4;

    private MemoryErrorService() {}

    /** Returns the beginning of a command that runs the service, as items of a YAML list. The caller adds the port. */
    static String argv(Path java, String... options) {
        return argv(java, Path.of(Jvm.classPathOf(MemoryErrorService.class)), options);
    }

    /** Like {@link #argv(Path, String...)}, with the class file of this directory. */
    static String argv(Path java, Path classes, String... options) {
        return "%s, %s, -XX:+UseSerialGC, -cp, '%s', %s"
                .formatted(java, String.join(", ", options), classes, MemoryErrorService.class.getName());
    }

    /** Like {@link #argv(Path, String...)}, for a marked process with 32 MB that waits for {@link #hold}. */
    static String argv(KeptUnit unit) {
        return argv(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "-Xmx32m",
                unit.mark(),
                "-Dhold=" + hold(unit));
    }

    /** Returns the file that keeps new processes of the unit from opening their ports. */
    static Path hold(KeptUnit unit) {
        return unit.host().folder().resolve("hold");
    }

    /** Arguments: the ports. Prints the time that the start took. */
    public static void main(String[] args) throws IOException {
        String hold = System.getProperty("hold");
        while (hold != null && Files.exists(Path.of(hold))) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        for (String port : args) {
            HttpServer server = HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port)), 0);
            server.setExecutor(Executors.newFixedThreadPool(THREADS));
            server.createContext("/", MemoryErrorService::answer);
            server.createContext("/heap", MemoryErrorService::answerHeap);
            server.start();
        }
        long started = System.currentTimeMillis();
        System.out.println(
                "started in " + (started - ManagementFactory.getRuntimeMXBean().getStartTime()) + " ms");
    }

    private static void answer(HttpExchange exchange) throws IOException {
        boolean caught = "caught=true".equals(exchange.getRequestURI().getQuery());
        try {
            causeError(exchange.getRequestURI().getPath());
        } catch (OutOfMemoryError | StackOverflowError e) {
            if (!caught) {
                throw e;
            }
        }
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    private static void answerHeap(HttpExchange exchange) throws IOException {
        byte[] body = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxHeapSize")
                .getValue()
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static void causeError(String path) {
        switch (path) {
            case "/oom" -> fillHeap();
            case "/soe" -> fillStack(0);
            default -> {}
        }
    }

    private static void fillHeap() {
        try {
            while (true) {
                CHUNKS.add(new byte[CHUNK_BYTES]);
            }
        } finally {
            CHUNKS.clear();
        }
    }

    private static int fillStack(int depth) {
        return depth < 0 ? depth : fillStack(depth + 1) + 1;
    }
}
