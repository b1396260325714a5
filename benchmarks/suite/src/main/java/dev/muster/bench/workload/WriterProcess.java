// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import com.google.gson.Gson;
import dev.muster.bench.system.ClientJvm;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.RetryingWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A process with many {@link SteadyWriter}s, each with a client of its own. Unlike the process of the benchmark, it can have the client
 * of another release, and its JVM is equally warm in each round. Not thread-safe.
 */
final class WriterProcess implements AutoCloseable {
    /** Without it, the writers would saturate the CPUs that the nodes need for their election. */
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ClientJvm JVM = new ClientJvm(WriterProcess.class, "1g", List.of());

    private final Node process;
    private final Socket connection;
    private final Path log;
    private final int count;

    private WriterProcess(Node process, Socket connection, Path log, int count) {
        this.process = process;
        this.connection = connection;
        this.log = log;
        this.count = count;
    }

    /** Starts the process, with its log in the folder. */
    static WriterProcess start(RetryingWriter.Factory factory, int count, Path folder)
            throws IOException, InterruptedException {
        Path log = folder.resolve("writers.log");
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            Node process = JVM.start(
                    "writers",
                    log,
                    factory.jars(),
                    List.of(
                            Integer.toString(listener.getLocalPort()),
                            factory.getClass().getName(),
                            new Gson().toJson(factory),
                            Integer.toString(count)));
            try {
                return new WriterProcess(process, listener.accept(), log, count);
            } catch (IOException e) {
                process.kill();
                throw e;
            }
        }
    }

    /** Waits until each writer has a new acknowledged write. Returns the longest pause of each since the previous call, in ms. */
    List<Double> awaitWrites() throws IOException {
        try {
            connection.getOutputStream().write(0);
            DataInputStream answers = new DataInputStream(connection.getInputStream());
            List<Double> pauses = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                pauses.add(answers.readDouble());
            }
            return pauses;
        } catch (IOException e) {
            throw new IOException("the process of the writers has ended: " + Files.readString(log), e);
        }
    }

    @Override
    public void close() throws IOException {
        process.stop();
        connection.close();
    }

    /**
     * Answers each byte from the benchmark as {@link #awaitWrites} expects. The arguments: the port of the benchmark, class and JSON of
     * the factory, and the number of writers.
     */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        // Closes only with the process, so that the log is complete when the benchmark notices a failure.
        Socket benchmark = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        RetryingWriter.Factory factory =
                new Gson().fromJson(arguments[2], Class.forName(arguments[1]).asSubclass(RetryingWriter.Factory.class));
        List<SteadyWriter> writers = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[3]); i++) {
            writers.add(SteadyWriter.start(factory.create("i-" + i), INTERVAL));
        }
        DataOutputStream answers = new DataOutputStream(benchmark.getOutputStream());
        while (benchmark.getInputStream().read() >= 0) {
            for (SteadyWriter writer : writers) {
                writer.awaitWrite(TIMEOUT);
            }
            for (SteadyWriter writer : writers) {
                answers.writeDouble(writer.longestPauseMillis());
                writer.resetLongestPause();
            }
        }
        // The threads of the clients would keep the process alive.
        System.exit(0);
    }
}
