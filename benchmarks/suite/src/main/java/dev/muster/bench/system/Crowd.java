// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** More {@link Clients} than one process may have connections for, distributed over several processes. Not thread-safe. */
public final class Crowd implements AutoCloseable {
    private static final int MAX_CLIENTS_OF_PROCESS = 5_000;
    private static final int MIN_PROCESSES = 2;

    /** Longer than a wave, so that a process can say what is missing. */
    private static final int TIMEOUT_MILLIS =
            Math.toIntExact(Wave.TIMEOUT.plusSeconds(30).toMillis());

    /** The second compiler would take more CPU time from the servers than it saves in a minute. */
    private static final ClientJvm JVM = new ClientJvm(
            CrowdMember.class,
            "2g",
            List.of("-XX:+UseSerialGC", "-XX:+UseTransparentHugePages", "-XX:TieredStopAtLevel=1"));

    private final Path folder;
    private final List<Node> processes = new ArrayList<>();
    private final List<Socket> connections = new ArrayList<>();

    private Crowd(Path folder) {
        this.folder = folder;
    }

    /** Starts the processes, with their logs in the folder. Returns when each client has an acknowledged write. */
    public static Crowd join(Clients.Factory factory, int count, Path folder) throws IOException {
        long each = Math.max(
                1, Math.min(MAX_CLIENTS_OF_PROCESS, Limits.connectionsOfProcess() / factory.connectionsEach()));
        long parts = Math.max(MIN_PROCESSES, (count + each - 1) / each);
        Crowd crowd = new Crowd(folder);
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(TIMEOUT_MILLIS);
            for (long part = 0; part < parts; part++) {
                long first = count * part / parts;
                crowd.add(listener, factory, first, count * (part + 1) / parts - first);
            }
            crowd.order(CrowdMember.Order.GRADUAL);
            var _ = crowd.awaitWrites();
            return crowd;
        } catch (IOException | RuntimeException e) {
            crowd.close();
            throw e;
        }
    }

    private void add(ServerSocket listener, Clients.Factory factory, long first, long count) throws IOException {
        String name = "clients" + (processes.size() + 1);
        processes.add(JVM.start(
                name,
                folder.resolve(name + ".log"),
                factory.jars(),
                List.of(
                        Integer.toString(listener.getLocalPort()),
                        factory.getClass().getName(),
                        new Gson().toJson(factory),
                        Long.toString(first),
                        Long.toString(count))));
        Socket connection = listener.accept();
        connections.add(connection);
        connection.setSoTimeout(TIMEOUT_MILLIS);
    }

    /** The processes of the clients. */
    public List<Node> processes() {
        return processes;
    }

    /** The open sockets of all clients. */
    public long sockets() throws IOException {
        long sockets = 0;
        for (Node process : processes()) {
            sockets += process.sockets();
        }
        return sockets;
    }

    /** Makes all clients start a write at once. */
    public void startWrites() throws IOException {
        order(CrowdMember.Order.SUDDEN);
    }

    private void order(CrowdMember.Order order) throws IOException {
        for (Socket connection : connections) {
            connection.getOutputStream().write((order + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Waits until each client has an acknowledged write. Returns the number of failed attempts. */
    public int awaitWrites() throws IOException {
        return sumOfAnswers();
    }

    /** See {@link Clients#lostLeases}. */
    public int lostLeases() throws IOException {
        order(CrowdMember.Order.COUNT_LOST);
        return sumOfAnswers();
    }

    private int sumOfAnswers() throws IOException {
        int sum = 0;
        for (int i = 0; i < connections.size(); i++) {
            // A process sends nothing after this line, so the buffer takes nothing away.
            String line = new BufferedReader(
                            new InputStreamReader(connections.get(i).getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
            if (line == null) {
                Node process = processes.get(i);
                throw new IOException(
                        process.name() + " has ended: " + Files.readString(folder.resolve(process.name() + ".log")));
            }
            sum += Integer.parseInt(line);
        }
        return sum;
    }

    /** Ends the processes. Their clients do not deregister. */
    @Override
    public void close() throws IOException {
        try {
            for (Node process : processes) {
                process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
