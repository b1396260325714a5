// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.Consistency;
import dev.muster.client.FleetAdmin;
import dev.muster.client.InstanceKey;
import dev.muster.client.Position;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.event.EventMapper;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.PagedSpliterator;
import dev.muster.status.HealthRank;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.Coverage;
import dev.muster.v1.FleetGrpc;
import dev.muster.v1.FleetHost;
import dev.muster.v1.FleetOrder;
import dev.muster.v1.FleetService;
import dev.muster.v1.Header;
import dev.muster.v1.InstanceCounts;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.ListLossesResponse;
import dev.muster.v1.LostInstance;
import dev.muster.v1.NameCount;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Calls the service {@code Fleet}. Pages through lists in name order and sorts them locally, so that an entry that changes
 * meanwhile appears only once. Thread-safe.
 */
public final class GrpcFleetAdmin implements FleetAdmin {
    private static final int PAGE_SIZE = 1_000;
    private static final int LOSSES_PER_WRITE = 128;

    private record Page<T>(Header header, Coverage coverage, List<T> entries, String next) {}

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;
    private final String defaultNamespace;

    public GrpcFleetAdmin(ApplicationCalls calls, BlockingCalls blocking, String defaultNamespace) {
        this.calls = calls;
        this.blocking = blocking;
        this.defaultNamespace = defaultNamespace;
    }

    @Override
    public Report<Service> services(String namespace, Consistency consistency) {
        ListFleetServicesRequest.Builder request = ListFleetServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setOrder(FleetOrder.FLEET_ORDER_NAME)
                .setPageSize(PAGE_SIZE)
                .setRead(MessageMapper.read(consistency));
        return readAll(
                each -> new HealthRank(each.getCondition(), each.getCounts()).rank(),
                GrpcFleetAdmin::service,
                token -> {
                    var page = blocking.awaitRead(calls.read(
                            FleetGrpc.getListServicesMethod(),
                            request.setPageToken(token).build()));
                    return new Page<>(
                            page.getHeader(), page.getCoverage(), page.getServicesList(), page.getNextPageToken());
                });
    }

    @Override
    public Report<Host> hosts(String namespace, Consistency consistency) {
        ListHostsRequest.Builder request = ListHostsRequest.newBuilder()
                .setNamespace(namespace)
                .setOrder(FleetOrder.FLEET_ORDER_NAME)
                .setPageSize(PAGE_SIZE)
                .setRead(MessageMapper.read(consistency));
        return readAll(
                each -> new HealthRank(each.getCondition(), each.getCounts()).rank(), GrpcFleetAdmin::host, token -> {
                    var page = blocking.awaitRead(calls.read(
                            FleetGrpc.getListHostsMethod(),
                            request.setPageToken(token).build()));
                    return new Page<>(
                            page.getHeader(), page.getCoverage(), page.getHostsList(), page.getNextPageToken());
                });
    }

    @Override
    public Report<Loss> losses(String namespace, String service, String host) {
        ListLossesRequest.Builder request = ListLossesRequest.newBuilder()
                .setNamespace(namespace)
                .setService(service)
                .setHost(host)
                .setAll(true)
                .setPageSize(PAGE_SIZE);
        return readAll(each -> -each.getTimeMillis(), GrpcFleetAdmin::loss, token -> {
            ListLossesResponse page = lossPage(request.setPageToken(token));
            return new Page<>(page.getHeader(), page.getCoverage(), page.getLossesList(), page.getNextPageToken());
        });
    }

    @Override
    public int countLosses(String namespace, Consistency consistency) {
        return lossPage(ListLossesRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPageSize(1)
                        .setRead(MessageMapper.read(consistency)))
                .getTotal();
    }

    private ListLossesResponse lossPage(ListLossesRequest.Builder request) {
        return blocking.awaitRead(calls.read(FleetGrpc.getListLossesMethod(), request.build()));
    }

    @Override
    public int acknowledge(List<InstanceKey> losses, Position seen) {
        int skipped = 0;
        for (int first = 0; first < losses.size(); first += LOSSES_PER_WRITE) {
            AcknowledgeLossesRequest.Builder request =
                    AcknowledgeLossesRequest.newBuilder().setRevision(seen.revision());
            losses.subList(first, Math.min(losses.size(), first + LOSSES_PER_WRITE))
                    .forEach(key -> request.addLosses(InstanceMapper.key(key, defaultNamespace)));
            skipped += blocking.await(calls.write(FleetGrpc.getAcknowledgeLossesMethod(), request.build()))
                    .getSkipped();
        }
        return losses.size() - skipped;
    }

    /**
     * Reads all pages into one report, sorted by rank. Pages can come from different nodes, and each node may lack the losses of a
     * different period. The report has the gap that ends last.
     */
    private static <M, T> Report<T> readAll(
            ToLongFunction<M> rank, Function<M, T> convert, Function<String, Page<M>> read) {
        List<Page<M>> pages =
                PagedSpliterator.stream(read, page -> List.of(page), Page::next).toList();
        return new Report<>(
                MessageMapper.position(pages.get(0).header()),
                pages.stream()
                        .flatMap(page -> page.entries().stream())
                        .sorted(Comparator.comparingLong(rank))
                        .map(convert)
                        .toList(),
                pages.stream()
                        .map(Page::coverage)
                        .filter(coverage -> !coverage.getComplete())
                        .map(coverage -> new Gap(Instant.ofEpochMilli(coverage.getFromMillis()), coverage.getLimit()))
                        .max(Comparator.comparing(Gap::until)));
    }

    private static Service service(FleetService service) {
        return new Service(
                service.getNamespace(),
                service.getService(),
                health(service.getCondition(), service.getCounts()),
                names(service.getVersionsList(), service.getVersionsTotal()),
                names(service.getZonesList(), service.getZonesTotal()));
    }

    private static Host host(FleetHost host) {
        return new Host(
                host.getHost(),
                health(host.getCondition(), host.getCounts()),
                host.getServices(),
                host.getServicesDown(),
                names(host.getZonesList(), host.getZonesTotal()));
    }

    private static Loss loss(LostInstance loss) {
        return new Loss(
                InstanceMapper.key(loss.getKey()),
                loss.getHost(),
                Instant.ofEpochMilli(loss.getTimeMillis()),
                EventMapper.reason(loss.getReason()),
                loss.getCause(),
                loss.getAcknowledged() ? Optional.of(loss.getAcknowledgedBy()) : Optional.empty(),
                loss.getMayChange(),
                loss.getInMaintenance());
    }

    private static Health health(dev.muster.v1.Condition condition, InstanceCounts counts) {
        return new Health(
                switch (condition) {
                    case CONDITION_DOWN -> Condition.DOWN;
                    case CONDITION_HEALTHY -> Condition.HEALTHY;
                    case CONDITION_MAINTENANCE -> Condition.MAINTENANCE;
                    case CONDITION_DEGRADED, CONDITION_UNSPECIFIED, UNRECOGNIZED -> Condition.DEGRADED;
                },
                counts.getInstances(),
                counts.getServing(),
                counts.getHeld(),
                counts.getLost(),
                counts.getFailingChecks(),
                counts.getIdleChecks(),
                counts.getZeroWeight(),
                counts.getInMaintenance());
    }

    private static Names names(List<NameCount> names, int total) {
        return new Names(names.stream().map(NameCount::getName).toList(), total);
    }
}
