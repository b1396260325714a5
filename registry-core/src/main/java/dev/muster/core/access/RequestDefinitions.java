// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.access;

import static dev.muster.core.access.RequestDefinition.onAnyNode;
import static dev.muster.core.access.RequestDefinition.onLeader;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.muster.core.catalog.InstanceReader;
import dev.muster.core.catalog.InstanceValues;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.ChangeKeyspace;
import dev.muster.internal.v1.FetchDigestsRequest;
import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Registration;
import dev.muster.internal.v1.ReportDisconnectRequest;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AddMemberRequest;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.AllowNewKeyspacesRequest;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.CloseSessionRequest;
import dev.muster.v1.ConfirmRequest;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.FollowBackupRequest;
import dev.muster.v1.GetQuotaRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.ListAccessRequest;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListKeyspacesRequest;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLeasesRequest;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.ListProblemsRequest;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Permission;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.RaiseFeatureLevelRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RemoveMemberRequest;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.RetireKeyspaceRequest;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.SaveBackupRequest;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.SetQuotaRequest;
import dev.muster.v1.ShareNoteRequest;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.StateHashRequest;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.SummarizeFleetRequest;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TakeSnapshotRequest;
import dev.muster.v1.TransferLeadershipRequest;
import dev.muster.v1.UpdateKeyspaceRequest;
import dev.muster.v1.UpdateRequest;
import dev.muster.v1.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The definitions of all requests of the client port, by type. A command in the log contains the same message, except that
 * a registration contains an encoded instance.
 */
public final class RequestDefinitions {
    private static final Map<String, RequestDefinition<?>> BY_TYPE = byType(
            onLeader(
                    RegisterRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> service(request.getInstance().getKey())),
            onLeader(Registration.getDefaultInstance(), Permission.PERMISSION_REGISTER, RequestDefinitions::serviceOf),
            onLeader(
                    DeregisterRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> service(request.getKey())),
            onLeader(
                    UpdateRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> service(request.getKey())),
            onLeader(BatchRequest.getDefaultInstance(), Permission.PERMISSION_REGISTER, RequestDefinitions::services),
            onAnyNode(
                    LookupRequest.getDefaultInstance(),
                    Permission.PERMISSION_READ,
                    request -> List.of(Resource.service(request.getNamespace(), request.getService()))),
            onAnyNode(ListServicesRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(ListInstancesRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(
                    WatchRequest.getDefaultInstance(),
                    Permission.PERMISSION_READ,
                    RequestDefinitions::subscribedService),
            onAnyNode(SummarizeFleetRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(ListFleetServicesRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(ListHostsRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(ListLossesRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(
                    ListUnitsRequest.getDefaultInstance(), Permission.PERMISSION_READ, request -> ownService("keeper")),
            onAnyNode(ListProblemsRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(
                    ShareNoteRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> ownService("notifier")),
            onAnyNode(
                    ListLanesRequest.getDefaultInstance(),
                    Permission.PERMISSION_READ,
                    request -> List.of(Resource.service(request.getNamespace(), request.getService()))),
            onLeader(
                    AcknowledgeLossesRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    RequestDefinitions::lostServices),
            maintenance(StartMaintenanceRequest.getDefaultInstance(), StartMaintenanceRequest::getScope),
            maintenance(EndMaintenanceRequest.getDefaultInstance(), EndMaintenanceRequest::getScope),
            onAnyNode(ListMaintenanceRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onAnyNode(
                    PreviewMaintenanceRequest.getDefaultInstance(),
                    Permission.PERMISSION_READ,
                    request -> service(request.getScope())),
            onLeader(GrantLeaseRequest.getDefaultInstance(), Permission.PERMISSION_REGISTER),
            onLeader(KeepAliveRequest.getDefaultInstance(), Permission.PERMISSION_REGISTER),
            onLeader(RevokeLeaseRequest.getDefaultInstance(), Permission.PERMISSION_REGISTER),
            onLeader(
                    AcquireLockRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> lock(request.getName())),
            onLeader(
                    RenewLockRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> lock(request.getName())),
            onLeader(
                    ReleaseLockRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> lock(request.getName())),
            onLeader(
                    RevokeLockRequest.getDefaultInstance(),
                    Permission.PERMISSION_REGISTER,
                    request -> lock(request.getName())),
            onLeader(ListLocksRequest.getDefaultInstance(), Permission.PERMISSION_READ),
            onLeader(OpenSession.getDefaultInstance(), Permission.PERMISSION_CONNECT),
            onLeader(ClientFrame.getDefaultInstance(), Permission.PERMISSION_CONNECT),
            onLeader(CloseSessionRequest.getDefaultInstance(), Permission.PERMISSION_CONNECT),
            onLeader(
                    CreateKeyspaceRequest.getDefaultInstance(),
                    Permission.PERMISSION_NUMBERS,
                    request -> keyspace(request.getName())),
            onLeader(
                    NextKeySetRequest.getDefaultInstance(),
                    Permission.PERMISSION_NUMBERS,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    ReturnKeysRequest.getDefaultInstance(),
                    Permission.PERMISSION_NUMBERS,
                    request -> keyspace(request.getKeyspace())),
            onLeader(ChangeAccessRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onAnyNode(ListAccessRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(
                    ResumeKeyspaceRequest.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    AdvanceKeyspaceRequest.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    UpdateKeyspaceRequest.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    RetireKeyspaceRequest.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    AllowNewKeyspacesRequest.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    request -> allKeyspaces()),
            onLeader(
                    ChangeKeyspace.getDefaultInstance(),
                    Permission.PERMISSION_OPERATE,
                    RequestDefinitions::changedKeyspace),
            onAnyNode(ListKeyspacesRequest.getDefaultInstance(), Permission.PERMISSION_NUMBERS),
            onAnyNode(
                    LedgerRequest.getDefaultInstance(),
                    Permission.PERMISSION_NUMBERS,
                    request -> keyspace(request.getKeyspace())),
            onLeader(
                    AppendEventRequest.getDefaultInstance(),
                    Permission.PERMISSION_EVENTS,
                    request -> request.hasKey() ? service(request.getKey()) : List.of()),
            onAnyNode(ListEventsRequest.getDefaultInstance(), Permission.PERMISSION_CONNECT),
            onAnyNode(TailEventsRequest.getDefaultInstance(), Permission.PERMISSION_CONNECT),
            onAnyNode(SaveBackupRequest.getDefaultInstance(), Permission.PERMISSION_BACKUP),
            onAnyNode(FollowBackupRequest.getDefaultInstance(), Permission.PERMISSION_BACKUP),
            onAnyNode(ListExpiringRequest.getDefaultInstance(), Permission.PERMISSION_PUBLIC),
            onAnyNode(StatusRequest.getDefaultInstance(), Permission.PERMISSION_PUBLIC),
            onAnyNode(MembersRequest.getDefaultInstance(), Permission.PERMISSION_PUBLIC),
            onAnyNode(StateHashRequest.getDefaultInstance(), Permission.PERMISSION_PUBLIC),
            onAnyNode(ConfirmRequest.getDefaultInstance(), Permission.PERMISSION_PUBLIC),
            onAnyNode(TakeSnapshotRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(TransferLeadershipRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(RaiseFeatureLevelRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(GetQuotaRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(SetQuotaRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(SetNamespaceQuotaRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(ListLeasesRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(AddMemberRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onLeader(RemoveMemberRequest.getDefaultInstance(), Permission.PERMISSION_OPERATE),
            onAnyNode(IdentifyRequest.getDefaultInstance(), Permission.PERMISSION_NODE),
            onLeader(JoinRequest.getDefaultInstance(), Permission.PERMISSION_NODE),
            onLeader(ReportRequest.getDefaultInstance(), Permission.PERMISSION_NODE),
            onLeader(ReportDisconnectRequest.getDefaultInstance(), Permission.PERMISSION_NODE),
            onAnyNode(FetchEventsRequest.getDefaultInstance(), Permission.PERMISSION_NODE),
            onAnyNode(FetchDigestsRequest.getDefaultInstance(), Permission.PERMISSION_NODE));

    private RequestDefinitions() {}

    /** Returns the definition for a type of request. */
    public static RequestDefinition<?> of(Descriptor type) {
        RequestDefinition<?> definition = BY_TYPE.get(type.getFullName());
        if (definition == null) {
            throw new IllegalArgumentException("no definition for " + type.getFullName() + " (expected: an entry in "
                    + RequestDefinitions.class.getSimpleName() + ")");
        }
        return definition;
    }

    private static Map<String, RequestDefinition<?>> byType(RequestDefinition<?>... definitions) {
        Map<String, RequestDefinition<?>> byType = new TreeMap<>();
        for (RequestDefinition<?> definition : definitions) {
            byType.put(definition.type().getDescriptorForType().getFullName(), definition);
        }
        return byType;
    }

    /**
     * Defines a maintenance request. Maintenance of a host needs the permission OPERATE, because a host can have
     * instances of any service.
     */
    private static <Q extends Message> RequestDefinition<Q> maintenance(Q type, Function<Q, MaintenanceScope> scope) {
        return new RequestDefinition<>(
                type,
                request -> scope.apply(request).getService().isEmpty()
                        ? Permission.PERMISSION_OPERATE
                        : Permission.PERMISSION_REGISTER,
                request -> service(scope.apply(request)),
                true);
    }

    private static List<Resource> service(MaintenanceScope scope) {
        return scope.getService().isEmpty()
                ? List.of()
                : List.of(Resource.service(scope.getNamespace(), scope.getService()));
    }

    private static List<Resource> service(InstanceKey key) {
        return List.of(Resource.serviceOf(key));
    }

    private static List<Resource> serviceOf(Registration registration) {
        byte[] instance = registration.getInstance().toByteArray();
        InstanceValues values = InstanceReader.read(instance, 0, instance.length);
        if (values != null) {
            return List.of(
                    Resource.service(values.key().namespace(), values.key().service()));
        }
        try {
            return service(Instance.parseFrom(instance).getKey());
        } catch (InvalidProtocolBufferException unreadable) {
            return List.of();
        }
    }

    private static List<Resource> ownService(String name) {
        return List.of(Resource.service(ReservedNames.NAMESPACE, name));
    }

    private static List<Resource> lock(String name) {
        return List.of(Resource.service(ServiceName.LOCKS_NAMESPACE, name));
    }

    private static List<Resource> keyspace(String name) {
        return List.of(Resource.keyspace(name));
    }

    private static List<Resource> changedKeyspace(ChangeKeyspace change) {
        return switch (change.getChangeCase()) {
            case ADVANCE -> keyspace(change.getAdvance().getKeyspace());
            case UPDATE -> keyspace(change.getUpdate().getKeyspace());
            case RETIRE -> keyspace(change.getRetire().getKeyspace());
            case ALLOW_NEW, CHANGE_NOT_SET -> allKeyspaces();
        };
    }

    /** Returns a resource that only an access rule for all keyspaces matches. */
    private static List<Resource> allKeyspaces() {
        return keyspace("*");
    }

    private static List<Resource> services(BatchRequest batch) {
        List<Resource> services = new ArrayList<>();
        for (Change change : batch.getChangesList()) {
            switch (change.getChangeCase()) {
                case REGISTER ->
                    services.add(Resource.serviceOf(
                            change.getRegister().getInstance().getKey()));
                case DEREGISTER ->
                    services.add(Resource.serviceOf(change.getDeregister().getKey()));
                case UPDATE ->
                    services.add(Resource.serviceOf(change.getUpdate().getKey()));
                case CHANGE_NOT_SET -> {}
            }
        }
        return services;
    }

    private static List<Resource> lostServices(AcknowledgeLossesRequest request) {
        List<Resource> services = new ArrayList<>();
        request.getLossesList().forEach(key -> services.add(Resource.serviceOf(key)));
        return services;
    }

    private static List<Resource> subscribedService(WatchRequest request) {
        return request.hasSubscribe()
                ? List.of(Resource.service(
                        request.getSubscribe().getNamespace(),
                        request.getSubscribe().getService()))
                : List.of();
    }
}
