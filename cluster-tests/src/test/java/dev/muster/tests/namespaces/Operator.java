// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import dev.muster.cli.InProcessCli;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.InstanceKey;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A program that looks at the cluster for the test, which is outside of its network. See {@link Dialogue}. */
public final class Operator {
    private final MusterClient client = Lab.client()
            .endpoints(System.getenv("MUSTER_ENDPOINTS").split(",", -1))
            .clientName("operator")
            .connect();

    private Operator() {}

    public static void main(String[] arguments) {
        Dialogue.serve(new Operator()::answer);
    }

    private String answer(String[] words) {
        return switch (words[0]) {
            case "leader" -> leader();
            case "status" -> status(Path.of(words[1]));
            case "keyspace" -> {
                client.keyspaces().create(KeyspaceSpec.of(words[1]));
                yield "ok";
            }
            case "leases" ->
                joined(Stream.of(words).skip(1).map(this::lease).toList().stream()
                        .map(CompletableFuture::join));
            case "changes" ->
                joined(Stream.of(words)
                        .skip(1)
                        .flatMap(
                                service -> client.events().list(EventQuery.all().service(service)))
                        .map(event -> event.key().map(InstanceKey::id).orElse("") + "@" + event.revision()));
            case "successor" -> successor(Long.parseLong(words[1]));
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        };
    }

    /** Returns the leader and the term, or what each node says if they do not agree. */
    private String leader() {
        return joined(client.cluster().status().stream()
                .map(node -> node.answer()
                        .filter(status -> status.ready() && status.grey().isEmpty())
                        .map(status -> status.leader() + " " + status.term())
                        .orElseGet(() -> node.toString().replace('\n', ' ')))
                .distinct());
    }

    /** Writes the output of {@code muster status} to the file, and returns its exit code. */
    private static String status(Path file) {
        InProcessCli.Result result = InProcessCli.run(System.getenv(), Integer.MAX_VALUE, "status", "--timeout=2s");
        try {
            Files.writeString(file, result.out() + result.err());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Integer.toString(result.exitCode());
    }

    /** Returns the lease of the only instance of a service, or 0 if there is none. */
    private CompletableFuture<String> lease(String service) {
        return client.lookupAsync(LookupQuery.of(service))
                .thenApply(found -> found.instances().stream()
                        .map(instance -> Long.toString(instance.listing().lease()))
                        .findFirst()
                        .orElse("0"));
    }

    /** Returns when the first leader after this term took office, in milliseconds since 1970, or 0 if none has. */
    private String successor(long term) {
        return client.events()
                .list(EventQuery.all().types(EventType.LEADER_CHANGED))
                .filter(event -> event.term() > term)
                .map(event -> Long.toString(event.time().toEpochMilli()))
                .findFirst()
                .orElse("0");
    }

    private static String joined(Stream<String> words) {
        return words.collect(Collectors.joining(" "));
    }
}
