// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.server.http.json.JsonSchema;
import dev.muster.server.http.json.MessageWriter;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Returns the status of all nodes, as this node sees them: one request instead of one for each node. Thread-safe. */
final class ClusterRoute implements Router.Handler {
    /** The timeout for each node's status, so that a node that does not answer does not hold up the status of the others. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final RegistryCalls calls;
    private final Function<String, CompletableFuture<StatusResponse>> status;

    /** {@code status} asks the node at this address for its status. */
    ClusterRoute(RegistryCalls calls, Function<String, CompletableFuture<StatusResponse>> status) {
        this.calls = calls;
        this.status = status;
    }

    /** Returns the schema of the response. */
    static JsonObject schema(JsonSchema types) {
        return JsonParser.parseString("""
            {"type": "object", "required": ["nodes"], "properties": {"nodes": {"type": "array", "items":
              {"type": "object", "required": ["node", "address"], "properties": {
                "node": {"type": "string"},
                "address": {"type": "string"},
                "status": %s,
                "problem": {"type": "string", "description": "why there is no status"}}}}}}
            """.formatted(types.reference(StatusResponse.getDescriptor())))
                .getAsJsonObject();
    }

    @Override
    public void handle(Exchange exchange, Map<String, String> variables) {
        calls.unary(
                ClusterGrpc.getMembersMethod(),
                MembersRequest.getDefaultInstance(),
                exchange,
                members -> askAll(members.getMembersList(), exchange));
    }

    private void askAll(List<Member> members, Exchange exchange) {
        List<CompletableFuture<JsonObject>> nodes = members.stream()
                .map(member -> status.apply(member.getAddress())
                        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .handle((answer, failure) -> node(member, answer, failure)))
                .toList();
        var _ = CompletableFuture.allOf(nodes.toArray(CompletableFuture[]::new)).thenRun(() -> {
            JsonArray all = new JsonArray();
            nodes.forEach(node -> all.add(node.join()));
            JsonObject cluster = new JsonObject();
            cluster.add("nodes", all);
            exchange.respond(Response.json(cluster.toString()));
        });
    }

    private static JsonObject node(Member member, @Nullable StatusResponse answer, @Nullable Throwable failure) {
        JsonObject node = new JsonObject();
        node.addProperty("node", member.getNode());
        node.addProperty("address", member.getAddress());
        if (answer != null) {
            node.add("status", JsonParser.parseString(MessageWriter.toJson(answer)));
        } else if (failure != null) {
            node.addProperty("problem", ErrorText.of(Statuses.error(failure)));
        }
        return node;
    }
}
