// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.http.json.MessageWriter;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.ExplainResponse;
import dev.muster.v1.FleetGrpc;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListEventsResponse;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.ProblemsGrpc;
import dev.muster.v1.RegistryGrpc;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** All calls of the JSON API. */
final class ApiRoutes {
    private static final String SERVICES = "/v1/services";
    private static final String SERVICE = SERVICES + "/{service}";
    private static final String INSTANCE = SERVICE + "/{id}";
    private static final String FLEET = "/v1/fleet";
    private static final String MAINTENANCE = "/v1/maintenance";
    private static final String LEASES = "/v1/leases";
    private static final String LOCKS = "/v1/locks";
    private static final String LOCK = LOCKS + "/{lock=name}";
    private static final String KEYSPACES = "/v1/keyspaces";
    private static final String KEYSPACE = KEYSPACES + "/{keyspace}";
    private static final String MEMBERS = "/v1/members";
    private static final String MEMBER = MEMBERS + "/{node}";
    private static final String ACCESS = "/v1/access";

    private final RegistryCalls calls;
    private final List<ApiRoute> routes = new ArrayList<>();

    private ApiRoutes(RegistryCalls calls) {
        this.calls = calls;
    }

    static List<ApiRoute> create(RegistryCalls calls) {
        ApiRoutes api = new ApiRoutes(calls);
        api.addServices();
        api.addFleet();
        api.addMaintenance();
        api.addLeases();
        api.addLocks();
        api.addKeyspaces();
        api.addEvents();
        api.addCluster();
        return List.copyOf(api.routes);
    }

    private void addServices() {
        add(HttpMethod.GET, SERVICES, "Lists all services.", RegistryGrpc.getListServicesMethod());
        routes.add(ApiRoute.of(
                        HttpMethod.GET,
                        SERVICE,
                        "Lists the instances of a service. With the header Accept: text/event-stream, sends all"
                                + " changes.",
                        RegistryGrpc.getLookupMethod(),
                        LookupResponse.getDefaultInstance(),
                        new ServiceRoute(calls))
                .with(
                        Map.of(
                                "index", "the header x-muster-index of a response: wait for a change after it",
                                "wait", "the longest time to wait, 30s by default and at most 10m"),
                        Map.of(ServiceRoute.INDEX_HEADER, "the position of this list, for the parameter index"))
                .withStream());
        routes.add(ApiRoute.of(
                calls,
                HttpMethod.GET,
                INSTANCE,
                "Returns an instance.",
                RegistryGrpc.getLookupMethod(),
                LookupRequest.newBuilder().setAll(true).build(),
                Instance.getDefaultInstance(),
                ApiRoutes::onlyInstance));
        add(
                HttpMethod.PUT,
                INSTANCE,
                "Registers an instance, or replaces it. Without a lease it stays until it is deregistered.",
                RegistryGrpc.getRegisterMethod());
        add(
                HttpMethod.PATCH,
                INSTANCE,
                "Changes the status, the weight or the metadata of an instance.",
                RegistryGrpc.getUpdateMethod());
        add(HttpMethod.DELETE, INSTANCE, "Deregisters an instance.", RegistryGrpc.getDeregisterMethod());
        add(
                HttpMethod.GET,
                "/v1/instances",
                "Lists instances of all services, or those with an endpoint at one host.",
                RegistryGrpc.getListInstancesMethod());
        routes.add(ApiRoute.of(
                HttpMethod.GET,
                "/v1/explain/{service}",
                "Explains why lookups return each instance of a service or omit it.",
                RegistryGrpc.getExplainMethod(),
                ExplainResponse.getDefaultInstance(),
                this::explain));
        add(HttpMethod.POST, "/v1/batch", "Applies several changes atomically.", RegistryGrpc.getBatchMethod());
    }

    private void addFleet() {
        add(HttpMethod.GET, FLEET, "Returns totals, and the losses by cause.", FleetGrpc.getSummarizeMethod());
        add(
                HttpMethod.GET,
                FLEET + "/services",
                "Lists services with their instances and losses, the worst first.",
                FleetGrpc.getListServicesMethod());
        add(
                HttpMethod.GET,
                FLEET + "/hosts",
                "Lists hosts with their instances and losses, the worst first.",
                FleetGrpc.getListHostsMethod());
        add(
                HttpMethod.GET,
                FLEET + "/losses",
                "Lists the instances that were lost within a day and have not returned.",
                FleetGrpc.getListLossesMethod());
        add(
                HttpMethod.POST,
                FLEET + "/losses/acknowledge",
                "Marks losses as known, so that they no longer count.",
                FleetGrpc.getAcknowledgeLossesMethod());
        add(
                HttpMethod.GET,
                FLEET + "/lanes/{service}",
                "Returns the states that each instance of a service has had.",
                FleetGrpc.getListLanesMethod());
        add(
                HttpMethod.GET,
                FLEET + "/units",
                "Lists the units of all keepers with their state.",
                FleetGrpc.getListUnitsMethod());
        add(HttpMethod.GET, "/v1/problems", "Lists the open problems, the worst first.", ProblemsGrpc.getListMethod());
    }

    private void addMaintenance() {
        add(
                HttpMethod.GET,
                MAINTENANCE,
                "Lists the hosts, services and instances in maintenance.",
                MaintenanceGrpc.getListMethod());
        add(
                HttpMethod.GET,
                MAINTENANCE + "/preview",
                "Says which services maintenance would leave without an instance.",
                MaintenanceGrpc.getPreviewMethod());
        add(
                HttpMethod.POST,
                MAINTENANCE + "/start",
                "Takes a host, a service or an instance out of service.",
                MaintenanceGrpc.getStartMethod());
        add(HttpMethod.POST, MAINTENANCE + "/end", "Ends maintenance.", MaintenanceGrpc.getEndMethod());
    }

    private void addLeases() {
        add(HttpMethod.GET, LEASES, "Lists the leases of all callers.", LeasesGrpc.getListMethod());
        add(
                HttpMethod.POST,
                LEASES,
                "Grants a lease. It ends, and its instances are removed, unless it is renewed in time.",
                LeasesGrpc.getGrantMethod());
        routes.add(ApiRoute.of(
                calls,
                HttpMethod.POST,
                LEASES + "/{leases}/keep-alive",
                "Renews a lease, or several, separated by commas.",
                LeasesGrpc.getKeepAliveMethod(),
                KeepAliveRequest.getDefaultInstance(),
                KeepAliveResponse.getDefaultInstance(),
                ApiRoutes::renewed));
        add(
                HttpMethod.DELETE,
                LEASES + "/{lease}",
                "Ends a lease and removes its instances.",
                LeasesGrpc.getRevokeMethod());
    }

    private void addLocks() {
        add(HttpMethod.GET, LOCKS, "Lists the locks that are not free.", LocksGrpc.getListMethod());
        routes.add(ApiRoute.of(
                HttpMethod.POST,
                LOCK + "/acquire",
                "Waits for a lock, in the order of arrival. Returns its fencing token.",
                LocksGrpc.getAcquireMethod(),
                AcquireLockResponse.getDefaultInstance(),
                this::acquire));
        add(HttpMethod.POST, LOCK + "/renew", "Extends a lock. Fails if it is lost.", LocksGrpc.getRenewMethod());
        add(HttpMethod.POST, LOCK + "/release", "Releases a lock, or leaves its queue.", LocksGrpc.getReleaseMethod());
        add(HttpMethod.POST, LOCK + "/revoke", "Takes a lock away from its holder.", LocksGrpc.getRevokeMethod());
    }

    private void addKeyspaces() {
        add(HttpMethod.GET, KEYSPACES, "Lists all keyspaces.", KeyspacesGrpc.getListMethod());
        add(
                HttpMethod.PUT,
                KEYSPACES + "/{keyspace=name}",
                "Creates a keyspace. Succeeds if the same one exists already.",
                KeyspacesGrpc.getCreateMethod());
        add(HttpMethod.GET, KEYSPACE, "Returns the status of all issued numbers.", KeyspacesGrpc.getLedgerMethod());
        routes.add(ApiRoute.of(
                calls,
                HttpMethod.POST,
                KEYSPACE + "/next",
                "Issues unique numbers, by default one. They are never issued again.",
                KeyspacesGrpc.getNextKeySetMethod(),
                NextKeySetRequest.newBuilder().setSize(1).build(),
                NextKeySetResponse.getDefaultInstance(),
                (request, response) -> response));
        add(HttpMethod.POST, KEYSPACE + "/return", "Returns unused numbers.", KeyspacesGrpc.getReturnMethod());
        add(
                HttpMethod.POST,
                KEYSPACE + "/resume",
                "Opens a keyspace that is closed or retired.",
                KeyspacesGrpc.getResumeMethod());
        add(HttpMethod.POST, KEYSPACE + "/advance", "Skips all lower numbers.", KeyspacesGrpc.getAdvanceMethod());
        add(HttpMethod.PATCH, KEYSPACE, "Changes the maximum, or raises the rate.", KeyspacesGrpc.getUpdateMethod());
        add(HttpMethod.DELETE, KEYSPACE, "Retires a keyspace. Its mark stays.", KeyspacesGrpc.getRetireMethod());
        // Not below KEYSPACES, where the path would be taken for the name of a keyspace.
        add(
                HttpMethod.POST,
                "/v1/new-keyspaces/allow",
                "Lets new keyspaces begin open again after a restore.",
                KeyspacesGrpc.getAllowNewMethod());
    }

    private void addEvents() {
        routes.add(ApiRoute.of(
                        HttpMethod.GET,
                        "/v1/events",
                        "Lists past events. With the header Accept: text/event-stream, sends each new event.",
                        EventsGrpc.getListMethod(),
                        ListEventsResponse.getDefaultInstance(),
                        this::events)
                .withStream());
    }

    private void addCluster() {
        add(HttpMethod.GET, "/v1/node", "Returns the status of this node.", ClusterGrpc.getStatusMethod());
        add(HttpMethod.POST, "/v1/node/snapshot", "Writes a snapshot.", ClusterGrpc.getTakeSnapshotMethod());
        add(
                HttpMethod.GET,
                "/v1/node/state-hash",
                "Returns the hash of the node's state. Nodes with equal revisions have equal hashes.",
                ClusterGrpc.getStateHashMethod());
        add(HttpMethod.GET, MEMBERS, "Lists the nodes of the cluster.", ClusterGrpc.getMembersMethod());
        add(HttpMethod.PUT, MEMBER, "Allows a node to join the cluster.", ClusterGrpc.getAddMemberMethod());
        add(HttpMethod.DELETE, MEMBER, "Removes a node from the cluster.", ClusterGrpc.getRemoveMemberMethod());
        add(
                HttpMethod.POST,
                "/v1/leader",
                "Transfers the leadership to another node.",
                ClusterGrpc.getTransferLeadershipMethod());
        add(
                HttpMethod.POST,
                "/v1/feature-level",
                "Raises the feature level after an upgrade of all nodes.",
                ClusterGrpc.getRaiseFeatureLevelMethod());
        add(
                HttpMethod.GET,
                "/v1/quota",
                "Returns the memory quota, and its use by service, namespace and kind.",
                ClusterGrpc.getGetQuotaMethod());
        add(HttpMethod.PUT, "/v1/quota", "Sets the memory quota.", ClusterGrpc.getSetQuotaMethod());
        add(
                HttpMethod.PUT,
                "/v1/quota/namespaces/{namespace}",
                "Sets or removes the quota of a namespace.",
                ClusterGrpc.getSetNamespaceQuotaMethod());
        add(HttpMethod.GET, ACCESS, "Lists principals and roles.", AccessGrpc.getListMethod());
        add(
                HttpMethod.GET,
                ACCESS + "/expiring",
                "Lists the certificates and tokens of clients that expire within 30 days.",
                AccessGrpc.getListExpiringMethod());
        add(HttpMethod.POST, ACCESS, "Changes a principal, a role or a credential.", AccessGrpc.getChangeMethod());
    }

    private <Q extends Message, R extends Message> void add(
            HttpMethod method, String path, String summary, MethodDescriptor<Q, R> rpc) {
        routes.add(ApiRoute.of(calls, method, path, summary, rpc));
    }

    private static Instance onlyInstance(LookupRequest request, LookupResponse response) {
        if (response.getInstancesCount() == 0) {
            throw Rejection.notFound(
                    new InstanceName(ServiceName.of(request.getNamespace(), request.getService()), request.getId()));
        }
        return response.getInstances(0);
    }

    /**
     * Returns the response of a keep-alive. Throws if the request names a single lease and that lease has ended, so that a script
     * notices it by the HTTP status.
     */
    private static KeepAliveResponse renewed(KeepAliveRequest request, KeepAliveResponse response) {
        if (request.getLeasesCount() == 1 && response.getUnknownCount() == 1) {
            throw Rejection.leaseUnknown(response.getUnknown(0));
        }
        return response;
    }

    private void explain(Exchange exchange, Map<String, String> variables) {
        calls.list(
                RegistryGrpc.getExplainMethod(),
                Parameters.of(exchange, variables).toRequest(LookupRequest.getDefaultInstance()),
                exchange,
                response -> exchange.respond(Response.json(response)));
    }

    private void acquire(Exchange exchange, Map<String, String> variables) {
        AcquireLockRequest request =
                Parameters.of(exchange, variables).toRequest(AcquireLockRequest.getDefaultInstance());
        calls.waiting(
                LocksGrpc.getAcquireMethod(),
                request,
                Duration.ofMillis(Integer.toUnsignedLong(request.getWaitMillis())),
                exchange,
                response -> exchange.respond(Response.json(MessageWriter.toJson(response))));
    }

    private void events(Exchange exchange, Map<String, String> variables) {
        Parameters parameters = Parameters.of(exchange, variables);
        if (ServerSentEvents.requestedBy(exchange)) {
            EventLogStream.start(calls, exchange, parameters);
        } else {
            calls.unary(
                    EventsGrpc.getListMethod(),
                    parameters.toRequest(ListEventsRequest.getDefaultInstance()),
                    exchange,
                    response -> exchange.respond(Response.json(MessageWriter.toJson(response))));
        }
    }
}
