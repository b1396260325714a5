// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.protobuf.Message;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Registration;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client write that is about to be submitted to the log. Immutable except for the command, which the submitter
 * completes.
 *
 * @param rule validates the request
 * @param command contains the operation and nothing else
 * @param operation the operation in the command
 */
public record ClientWrite(Consumer<Validation> rule, Command.Builder command, Message operation) {

    /** Creates the command for a request. Throws a {@link Rejection} if the request is not a write. */
    public static ClientWrite of(Request request) {
        Command.Builder command = Command.newBuilder();
        return switch (request.getCallCase()) {
            case REGISTER ->
                register(rules -> rules.register(request.getRegister()), RegistrationEncoder.of(request.getRegister()));
            case DEREGISTER -> write(request.getDeregister(), Validation::deregister, command::setDeregister);
            case UPDATE -> write(request.getUpdate(), Validation::update, command::setUpdate);
            case BATCH -> write(request.getBatch(), ClientWrite::checkBatch, command::setBatch);
            case GRANT_LEASE -> write(request.getGrantLease(), Validation::grantLease, command::setGrantLease);
            case REVOKE_LEASE -> write(request.getRevokeLease(), ClientWrite::acceptAll, command::setRevokeLease);
            case CLOSE_SESSION -> write(request.getCloseSession(), ClientWrite::acceptAll, command::setCloseSession);
            case CREATE_KEYSPACE ->
                write(
                        request.getCreateKeyspace(),
                        (rules, create) -> rules.keyspaces().create(create),
                        command::setCreateKeyspace);
            case NEXT_KEY_SET ->
                write(
                        request.getNextKeySet(),
                        (rules, next) -> rules.keyspaces().next(next),
                        command::setNextKeySet);
            case RETURN_KEYS ->
                write(
                        request.getReturnKeys(),
                        (rules, returned) -> rules.keyspaces().returnKeys(returned),
                        command::setReturnKeys);
            case APPEND_EVENT ->
                write(
                        request.getAppendEvent(),
                        (rules, event) -> rules.events().append(event),
                        command::setAppendEvent);
            case LOOKUP, LIST_SERVICES, CALL_NOT_SET ->
                throw Rejection.invalid("call", request.getCallCase().name(), "a write");
        };
    }

    /** Creates the command for a registration that needs no validation before it enters the log. */
    public static ClientWrite of(Registration registration) {
        return register(rules -> {}, registration);
    }

    private static ClientWrite register(Consumer<Validation> rule, Registration registration) {
        return new ClientWrite(rule, Command.newBuilder().setRegister(registration), registration);
    }

    private static <T extends Message> ClientWrite write(
            T operation, BiConsumer<Validation, T> rule, Function<T, Command.Builder> command) {
        return new ClientWrite(rules -> rule.accept(rules, operation), command.apply(operation), operation);
    }

    /** Rejects a write that is too large for the log. */
    public void checkSize() {
        if (operation instanceof BatchRequest batch) {
            checkSize(batch);
        }
        Validation.operationSize(operation.getSerializedSize());
    }

    private static void checkBatch(Validation rules, BatchRequest batch) {
        checkSize(batch);
        rules.batch(batch);
    }

    /**
     * Rejects an oversized batch. The core has the same limit, but its message names neither the field nor a remedy,
     * and cannot be changed.
     */
    private static void checkSize(BatchRequest batch) {
        int bytes = batch.getSerializedSize();
        if (bytes > Limits.MAX_OPERATION_BYTES) {
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    "changes: " + bytes + " bytes (expected: at most " + Limits.MAX_OPERATION_BYTES
                            + " bytes when encoded, which is " + (Limits.MAX_OPERATION_BYTES >> 10)
                            + " KiB for the whole batch); split the batch");
        }
    }

    private static void acceptAll(Validation rules, Message request) {}

    /**
     * Returns a hash of the operation, which distinguishes a retried write from a different write with the same
     * sequence number. The state contains this value, and nodes of different releases compare it, so its definition
     * must never change.
     */
    public long digest() {
        return Fingerprint.mix(command.getOpCase().getNumber(), Fingerprint.of(operation));
    }
}
