// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.muster.client.Change;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceSummary;
import dev.muster.client.WriteResult;
import dev.muster.encoded.v1.EncodedLookupResponse;
import dev.muster.encoded.v1.EncodedLookupResult;
import dev.muster.encoded.v1.EncodedReply;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.BatchResponse;
import dev.muster.v1.Consistency;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Header;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Metadata;
import dev.muster.v1.Moment;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.UpdateRequest;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Converts requests to protobuf messages, and their results to values of the API. Stateless. */
public final class MessageMapper {
    private static final Duration UNKNOWN_AGE = ChronoUnit.FOREVER.getDuration();

    private MessageMapper() {}

    public static Request.Builder request(Change change, String defaultNamespace) {
        Request.Builder request = Request.newBuilder();
        if (change instanceof Change.Register register) {
            return request.setRegister(register(register, defaultNamespace));
        } else if (change instanceof Change.Deregister deregister) {
            return request.setDeregister(deregister(deregister, defaultNamespace));
        } else {
            return request.setUpdate(update((Change.Update) change, defaultNamespace));
        }
    }

    public static Request.Builder request(List<Change> changes, String defaultNamespace) {
        return Request.newBuilder().setBatch(batch(changes, defaultNamespace));
    }

    public static BatchRequest batch(List<Change> changes, String defaultNamespace) {
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        for (Change change : changes) {
            dev.muster.v1.Change.Builder one = batch.addChangesBuilder();
            if (change instanceof Change.Register register) {
                one.setRegister(register(register, defaultNamespace));
            } else if (change instanceof Change.Deregister deregister) {
                one.setDeregister(deregister(deregister, defaultNamespace));
            } else {
                one.setUpdate(update((Change.Update) change, defaultNamespace));
            }
        }
        return batch.build();
    }

    public static RegisterRequest register(Change.Register register, String defaultNamespace) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setInstance(InstanceMapper.instance(register.instance(), defaultNamespace));
        if (register.supersedes() == Change.Register.ABSENT) {
            request.setAbsent(true);
        } else {
            request.setSupersedes(register.supersedes());
        }
        return request.build();
    }

    public static DeregisterRequest deregister(Change.Deregister deregister, String defaultNamespace) {
        return DeregisterRequest.newBuilder()
                .setKey(InstanceMapper.key(deregister.key(), defaultNamespace))
                .setIncarnation(deregister.incarnation())
                .build();
    }

    public static UpdateRequest update(Change.Update change, String defaultNamespace) {
        UpdateRequest.Builder request = UpdateRequest.newBuilder()
                .setKey(InstanceMapper.key(change.key(), defaultNamespace))
                .setIncarnation(change.incarnation())
                .setExpectedModifyRevision(change.expectedModifyRevision());
        InstanceUpdate update = change.update();
        update.status().ifPresent(status -> request.setStatus(InstanceMapper.status(status)));
        update.weight().ifPresent(request::setWeight);
        update.metadata()
                .ifPresent(all -> request.setMetadata(Metadata.newBuilder().putAllEntries(all)));
        request.addAllRemoveMetadata(update.removedMetadata());
        if (update.isDrain()) {
            request.setDrain(true);
        }
        return request.build();
    }

    public static LookupRequest lookup(LookupQuery query, String defaultNamespace) {
        LookupRequest.Builder request = LookupRequest.newBuilder()
                .setNamespace(query.namespace().isEmpty() ? defaultNamespace : query.namespace())
                .setService(query.service())
                .setId(query.id())
                .setAll(query.notServing())
                .setSelector(query.selector())
                .setRead(read(query.consistency()).setMinRevision(query.minRevision()));
        query.moment().ifPresent(moment -> request.setAt(moment(moment)));
        return request.build();
    }

    public static Moment moment(dev.muster.client.Moment moment) {
        Moment.Builder message = Moment.newBuilder();
        return moment.time()
                .map(time -> message.setTimeMillis(time.toEpochMilli()))
                .orElseGet(() -> message.setRevision(moment.revision()))
                .build();
    }

    public static ListServicesRequest.Builder listServices(ServiceQuery query) {
        ListServicesRequest.Builder request = ListServicesRequest.newBuilder()
                .setNamespace(query.namespace())
                .setSelector(query.selector())
                .setRead(read(query.consistency()));
        query.moment().ifPresent(moment -> request.setAt(moment(moment)));
        return request;
    }

    public static WriteResult writeResult(Result result) {
        return switch (result.getResultCase()) {
            case REGISTER ->
                changeResult(
                        result.getRegister().getHeader(), result.getRegister().getIncarnation());
            case DEREGISTER -> changeResult(result.getDeregister().getHeader(), 0);
            case UPDATE -> changeResult(result.getUpdate().getHeader(), 0);
            case BATCH -> batchResult(result.getBatch());
            case ERROR,
                    GRANT_LEASE,
                    REVOKE_LEASE,
                    CLOSE_SESSION,
                    CREATE_KEYSPACE,
                    NEXT_KEY_SET,
                    RETURN_KEYS,
                    RESUME_KEYSPACE,
                    CHANGE_KEYSPACE,
                    APPEND_EVENT,
                    CHANGE_ACCESS,
                    ACKNOWLEDGE_LOSSES,
                    START_MAINTENANCE,
                    END_MAINTENANCE,
                    LOOKUP,
                    LIST_SERVICES,
                    RESULT_NOT_SET ->
                throw new IllegalArgumentException(
                        "result: " + result.getResultCase() + " (expected: that of a change)");
        };
    }

    public static WriteResult batchResult(BatchResponse response) {
        return new WriteResult(position(response.getHeader()), response.getIncarnationsList());
    }

    /** Returns the result of one change; {@code incarnation} is 0 for a change that registers nothing. */
    public static WriteResult changeResult(Header header, long incarnation) {
        return new WriteResult(position(header), List.of(incarnation));
    }

    /** Returns the method with another response type that has the same encoding. */
    public static <Q, R extends Message> MethodDescriptor<Q, R> withResponseType(
            MethodDescriptor<Q, ?> method, R response) {
        return method.toBuilder(method.getRequestMarshaller(), ProtoUtils.marshaller(response))
                .build();
    }

    public static Result result(EncodedReply reply) {
        try {
            return Result.parseFrom(reply.getResult());
        } catch (InvalidProtocolBufferException e) {
            return undecodable(e);
        }
    }

    public static EncodedLookupResult lookupResult(EncodedReply reply) {
        CodedInputStream in = reply.getResult().newCodedInput();
        // The instances then refer to the received buffer instead of copying it.
        in.enableAliasing(true);
        try {
            return EncodedLookupResult.parseFrom(in);
        } catch (IOException e) {
            return EncodedLookupResult.newBuilder()
                    .setError(undecodable(e).getError())
                    .build();
        }
    }

    private static Result undecodable(IOException e) {
        return Result.newBuilder()
                .setError(ErrorMapper.error(Reason.REASON_INTERNAL, "the answer cannot be decoded: " + e.getMessage()))
                .build();
    }

    public static LookupResult lookupResult(EncodedLookupResponse response, List<ServiceInstance> instances) {
        return new LookupResult(
                position(response.getHeader()),
                age(response.getHeader()),
                instances,
                response.getKnown(),
                response.getNotServing(),
                response.getHeld());
    }

    public static ServiceSummary summary(dev.muster.v1.ServiceSummary summary) {
        return new ServiceSummary(
                summary.getNamespace(),
                summary.getService(),
                summary.getInstances(),
                summary.getServing(),
                summary.getHeld(),
                summary.getRevision());
    }

    public static Position position(Header header) {
        return new Position(header.getEpochId(), header.getEpochOrdinal(), header.getRevision());
    }

    public static Duration age(Header header) {
        return header.getAgeMillis() < 0 ? UNKNOWN_AGE : Duration.ofMillis(header.getAgeMillis());
    }

    public static ReadOptions.Builder read(dev.muster.client.Consistency consistency) {
        ReadOptions.Builder read = ReadOptions.newBuilder();
        return switch (consistency.level()) {
            case LINEARIZABLE -> read.setConsistency(Consistency.CONSISTENCY_LINEARIZABLE);
            case BOUNDED ->
                read.setConsistency(Consistency.CONSISTENCY_BOUNDED)
                        .setMaxAgeMillis(Math.toIntExact(consistency.maxAge().toMillis()));
            case LOCAL -> read.setConsistency(Consistency.CONSISTENCY_LOCAL);
        };
    }
}
