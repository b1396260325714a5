// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Asks or changes the cluster from this host, which reaches the nodes even if the operator's machine does not. */
public record ClusterCommands(LocalHost host) {
    private static final int UNAVAILABLE = 2;
    private static final int VERSION_COLUMN = 15;
    private static final int LEVEL_COLUMN = 17;

    /** Prints {@code muster status}, and ends with its exit code. */
    public void status() throws IOException {
        if (!Files.exists(host.installation().home())) {
            throw new RequestFailure(
                    UNAVAILABLE,
                    "there is no " + host.installation().home() + " (expected: an installation by hosts.sh setup)");
        }
        host.muster().command("status", "--timeout", "30s").run();
    }

    /** Prints {@code muster problems}, and ends with its exit code. */
    public void problems() throws IOException {
        host.muster().command("problems", "--timeout", "30s").run();
    }

    /** Reports each serving node as a fact {@code serves}, the leader last. Fails if this host cannot ask the nodes. */
    public void serving(String endpoints) throws IOException {
        statusRows(endpoints).stream()
                .filter(cells -> cells.size() > 5 && cells.get(5).equals("yes"))
                .sorted(Comparator.comparing(
                        (List<String> cells) -> cells.get(2).equals("leader")))
                .forEach(cells -> host.reply().fact("serves", cells.get(0)));
    }

    /** Reports each node that answers as {@code runs NODE LEVEL VERSION}. The level is 0 if the program on this host prints none. */
    public void versions(String endpoints) throws IOException {
        for (List<String> cells : statusRows(endpoints)) {
            if (cells.size() > VERSION_COLUMN && !cells.get(VERSION_COLUMN).isEmpty()) {
                String level = cells.size() > LEVEL_COLUMN ? cells.get(LEVEL_COLUMN) : "0";
                host.reply().fact("runs", cells.get(0) + " " + level + " " + cells.get(VERSION_COLUMN));
            }
        }
    }

    private List<List<String>> statusRows(String endpoints) throws IOException {
        // Falls back to the release that the host uses, because the new one may not be installed yet.
        LocalHost installed =
                Files.exists(host.installation().programs()) ? host : new LocalHost(host.system(), "", host.reply());
        Command.Result status = installed
                .muster()
                .command("status", "--endpoints", endpoints, "--timeout", "30s", "--write-out", "simple")
                .result();
        // "muster status" also exits with an error if the cluster has problems, but prints the nodes first.
        if (status.code() != 0 && status.lines().isEmpty()) {
            throw new RequestFailure(status.code(), "");
        }
        return status.rows();
    }

    /** Runs a command of {@code muster} as the operator. */
    public void run(PemFiles operator, List<String> arguments) throws IOException {
        try (OperatorSession session = new OperatorSession(host, operator)) {
            session.command().and(arguments).run();
        }
    }

    /**
     * Grants the keeper role to the certificate that all keepers share, unless that certificate is admitted already.
     */
    public void admitKeepers(PemFiles operator, String endpoints) throws IOException {
        try (OperatorSession session = new OperatorSession(host, operator)) {
            if (session.command("access", "ls", "--timeout", "60s", "--write-out", "simple").result().lines().stream()
                    .noneMatch(line -> line.startsWith("keeper\t") && line.contains("certificate keeper"))) {
                session.command("tour", "admit", "--endpoints", endpoints, "keeper=keeper")
                        .run();
            }
        }
    }

    /**
     * Revokes the tokens. They are passed to the command in files, because all users can read the arguments of a
     * process.
     */
    public void revokeTokens(PemFiles operator, String endpoints, List<String> tokens) throws IOException {
        try (OperatorSession session = new OperatorSession(host, operator)) {
            List<Path> files = new ArrayList<>();
            for (String token : tokens) {
                files.add(session.write(files.size() + ".token", token + "\n"));
            }
            session.command("tour", "revoke-tokens", "--endpoints", endpoints)
                    .and(files)
                    .errorsTo(line -> host.reply().error(line.replaceFirst("/\\S+\\.token: ", "hosts: ")))
                    .run();
        }
    }
}
