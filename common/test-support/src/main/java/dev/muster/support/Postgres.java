// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL server on a free port of the loopback interface, with a temporary folder. Thread-safe. */
public final class Postgres implements AutoCloseable {
    private final Path programs;
    private final int port = FreePorts.next();
    private final String data = run("mktemp", "-d", "/tmp/muster-postgres-XXXXXX");

    /** Starts the server from this folder of programs, and waits until it accepts connections. */
    public Postgres(Path programs) {
        this.programs = programs;
        run(programs + "/initdb", "--no-sync", "--no-locale", "--auth=trust", "--username=postgres", data);
        String options = "-h 127.0.0.1 -k '' -p " + port;
        run(programs + "/pg_ctl", "start", "-D", data, "-l", data + "/server.log", "-o", options);
    }

    /** Returns the address for libpq. With the prefix {@code jdbc:}, it is the one for Java. */
    public String url() {
        return "postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    }

    /** Executes a statement, and returns its rows as lines. */
    public String sql(String statement) {
        return run(programs + "/psql", "-XAtc", statement, url());
    }

    @Override
    public void close() {
        run(programs + "/pg_ctl", "stop", "-D", data, "-m", "immediate");
        run("rm", "-r", data);
    }

    /** PostgreSQL refuses to run as root. */
    private static String run(String... words) {
        List<String> command = new ArrayList<>(List.of(words));
        if ("root".equals(System.getProperty("user.name"))) {
            command.addAll(0, List.of("setpriv", "--reuid=nobody"));
        }
        return Child.of(command).in(Path.of("/")).runOrFail().strip();
    }
}
