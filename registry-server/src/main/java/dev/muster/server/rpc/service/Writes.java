// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.hash.Fingerprint;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Executes writes outside sessions. Such a write is executed at least once: the caller may repeat it after an unknown
 * outcome. If the caller repeats it with the same {@linkplain Caller#requestKey() idempotency key}, it is executed only
 * once. Thread-safe.
 */
public final class Writes {
    private final Replica replica;
    private final UnaryCallCompleter unary;

    public Writes(Replica replica, UnaryCallCompleter unary) {
        this.replica = replica;
        this.unary = unary;
    }

    /** Executes the write in {@code request} and replies with its part of the result. */
    <T> void execute(StreamObserver<T> observer, Request.Builder request, Function<Result, T> response) {
        ClientWrite write = ClientWrite.of(request.build());
        execute(observer, write.rule(), write.command(), response);
    }

    /** Executes a command that is valid according to {@code rule}. */
    <T> void execute(
            StreamObserver<T> observer,
            Consumer<Validation> rule,
            Command.Builder command,
            Function<Result, T> response) {
        execute(observer, rule, command, replica::submit, response);
    }

    /**
     * Validates the command with {@code rule}, adds the stamp and the idempotency key of the caller, and passes the
     * command to {@code submit}.
     */
    public <T> void execute(
            StreamObserver<T> observer,
            Consumer<Validation> rule,
            Command.Builder command,
            Function<Command, CompletableFuture<Result>> submit,
            Function<Result, T> response) {
        unary.write(
                observer,
                () -> {
                    Caller caller = Caller.current();
                    rule.accept(replica.rules());
                    if (!caller.requestKey().isEmpty()) {
                        addKey(command, caller.requestKey());
                    }
                    return submit.apply(command.setStamp(caller.stamp()).build());
                },
                response);
    }

    private void addKey(Command.Builder command, String key) {
        Validation.requestKey(key);
        command.setDigest(Fingerprint.of(command.build())).setRequestKey(key);
    }
}
