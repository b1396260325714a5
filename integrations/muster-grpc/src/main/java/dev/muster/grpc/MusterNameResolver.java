// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.Subscription;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the serving instances of one service to a channel, and each change of them. What it passes always belongs to the newest
 * list, whatever the order in which lookups of host names end. After an error, gRPC calls {@link #refresh}. Confined to the
 * synchronization context of the channel.
 */
final class MusterNameResolver extends NameResolver {
    /** How long DNS answers are batched before they are published, while other lookups are still running. */
    static final long COLLECT_MILLIS = 50;

    /** The time after which unknown host names are looked up again. The JVM remembers them as unknown for 10 s. */
    static final long RETRY_MILLIS = 10_000;

    /**
     * Calls follow the weights of the instances. With {@code grpc-services} on the class path, gRPC also skips instances whose
     * health service reports that they do not serve.
     */
    private static final Map<String, ?> SERVICE_CONFIG = Map.of(
            "loadBalancingConfig", List.of(Map.of(WeightedBalancer.POLICY, Map.of())),
            "healthCheckConfig", Map.of("serviceName", ""));

    /**
     * An unreachable placeholder address that is published in place of an empty list. The policies of gRPC keep their connections
     * after an empty list or an error, but close them for a list with only this address.
     */
    private static final List<EquivalentAddressGroup> NOWHERE =
            List.of(new EquivalentAddressGroup(InetSocketAddress.createUnresolved("no-serving-instance.invalid", 0)));

    private final Supplier<MusterClient> client;
    private final IdleViewCache parked;
    private final Target target;
    private final SynchronizationContext context;
    private final ScheduledExecutorService timers;
    private final Executor blockingWork;
    private final ConfigOrError serviceConfig;
    private final HostNameCache hosts;

    private @Nullable Listener2 listener;
    private @Nullable ServiceView view;
    private @Nullable Subscription subscription;
    private @Nullable ServiceSnapshot newest;
    private boolean awaitingList;
    private boolean channelHasAddresses;
    private SynchronizationContext.@Nullable ScheduledHandle collection;
    private SynchronizationContext.@Nullable ScheduledHandle retry;

    MusterNameResolver(
            Supplier<MusterClient> client,
            IdleViewCache parked,
            HostNameCache.Lookup lookup,
            Target target,
            Args args) {
        this.client = client;
        this.parked = parked;
        this.target = target;
        this.context = args.getSynchronizationContext();
        this.timers = args.getScheduledExecutorService();
        Executor offload = args.getOffloadExecutor();
        this.blockingWork = offload == null ? ForkJoinPool.commonPool() : offload;
        this.serviceConfig = args.getServiceConfigParser().parseServiceConfig(SERVICE_CONFIG);
        this.hosts = new HostNameCache(lookup, blockingWork, context, this::hostAnswered);
    }

    @Override
    public String getServiceAuthority() {
        return target.service();
    }

    @Override
    public void start(Listener2 channel) {
        listener = channel;
        openView();
    }

    @Override
    public void refresh() {
        if (view == null) {
            openView();
        } else if (newest == null) {
            awaitList(view);
        } else {
            hosts.refresh();
        }
    }

    @Override
    public void shutdown() {
        listener = null;
        hosts.replace(Set.of());
        cancel(collection);
        cancel(retry);
        if (subscription != null) {
            subscription.close();
        }
        if (view != null) {
            parked.add(target.toString(), view);
            view = null;
        }
    }

    private static void cancel(SynchronizationContext.@Nullable ScheduledHandle timer) {
        if (timer != null) {
            timer.cancel();
        }
    }

    // ---- the list of the registry

    /**
     * Opens a view of the service, or reuses one that an idle channel has left open. If the registry client does not exist yet, it is
     * created on the calling thread, because on another thread its creation could block on a lock that the caller holds.
     */
    private void openView() {
        try {
            ServiceView opened = parked.take(target.toString())
                    .orElseGet(() -> client.get().view(target.namespace(), target.service()));
            view = opened;
            subscription = opened.onChange(list -> context.execute(() -> listChanged(list)));
            awaitList(opened);
        } catch (RuntimeException e) {
            // Report the failure to the channel as a resolution error. A thrown exception would shut the channel down,
            // and the application's supplier of the client may throw any exception.
            context.execute(() -> publishError("the client of the registry cannot be used: " + e.getMessage(), e));
        }
    }

    /** Publishes an error if the registry does not send the first list in time. The view continues to wait for it. */
    private void awaitList(ServiceView opened) {
        if (awaitingList || opened.current().isPresent()) {
            return;
        }
        awaitingList = true;
        blockingWork.execute(() -> {
            try {
                var unused = opened.snapshot();
                context.execute(() -> awaitingList = false);
            } catch (MusterException | IllegalStateException e) {
                context.execute(() -> listMissing(opened, e));
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // Justification: only the current view counts.
    private void listMissing(ServiceView opened, RuntimeException reason) {
        awaitingList = false;
        if (newest == null && view == opened) {
            if (opened.ready().isCompletedExceptionally()) {
                // The registry has refused this view, but may accept the next one.
                opened.close();
                view = null;
            }
            publishError("the registry has no list of " + target + ": " + reason.getMessage(), reason);
        }
    }

    private void listChanged(ServiceSnapshot whole) {
        if (listener != null) {
            ServiceSnapshot list = target.selector().select(whole);
            newest = list;
            hosts.replace(
                    target.destinations(list).map(Target.Destination::host).collect(Collectors.toSet()));
            publish(list);
        }
    }

    // ---- the addresses of its hosts

    private void hostAnswered() {
        if (listener == null) {
            return;
        }
        if (!hosts.isBusy()) {
            publishCollected();
        } else if (collection == null) {
            collection = context.schedule(this::publishCollected, COLLECT_MILLIS, TimeUnit.MILLISECONDS, timers);
        }
        if (retry == null && !hosts.isComplete()) {
            retry = context.schedule(this::retryLookups, RETRY_MILLIS, TimeUnit.MILLISECONDS, timers);
        }
    }

    private void publishCollected() {
        cancel(collection);
        collection = null;
        if (newest != null) {
            publish(newest);
        }
    }

    private void retryLookups() {
        retry = null;
        hosts.retryMissing();
    }

    // ---- the channel

    /**
     * Passes the addresses in the preferred zone to the channel, with those in other zones as the fallback. If no instance in the list
     * has a known address, withdraws the previous addresses: their instances must get no further call, and another program may take their
     * ports.
     */
    private void publish(ServiceSnapshot list) {
        List<EquivalentAddressGroup> preferred = addresses(list, target::prefers);
        List<EquivalentAddressGroup> others = addresses(list, Predicate.not(target::prefers));
        if (!preferred.isEmpty()) {
            publishAddresses(preferred, WeightedBalancer.withFallback(others));
            return;
        }
        if (!others.isEmpty()) {
            publishAddresses(others, Attributes.EMPTY);
            return;
        }
        if (channelHasAddresses) {
            publishAddresses(List.of(), WeightedBalancer.WITHDRAWAL);
        }
        if (!hosts.isBusy()) {
            publishError(
                    problem(list) + (target.selector().selectsAll() ? "" : " (selector: " + target.selector() + ")"),
                    null);
        }
    }

    private List<EquivalentAddressGroup> addresses(ServiceSnapshot list, Predicate<Target.Destination> filter) {
        return target.destinations(list)
                .filter(each ->
                        filter.test(each) && !hosts.addressesOf(each.host()).isEmpty())
                .map(each -> target.group(each, hosts.addressesOf(each.host())))
                .toList();
    }

    private String problem(ServiceSnapshot list) {
        List<ServiceInstance> serving = list.serving();
        if (list.all().isEmpty()) {
            return "no instance of " + target + " is registered";
        }
        if (serving.isEmpty()) {
            return "none of the " + list.all().size() + " instances of " + target + " serves";
        }
        if (serving.stream().allMatch(instance -> instance.weight() == 0)) {
            return "all serving instances of " + target + " have the weight 0";
        }
        return target.destinations(list).findAny().isEmpty()
                ? "no instance of " + target + " has " + target.missingEndpoint()
                : "no host name of an instance of " + target + " can be resolved";
    }

    private void publishError(String problem, @Nullable Throwable cause) {
        if (listener != null) {
            listener.onError(Status.UNAVAILABLE.withDescription(problem).withCause(cause));
        }
    }

    @SuppressWarnings("deprecation") // gRPC 1.60 does not have the successor of setAddresses.
    private void publishAddresses(List<EquivalentAddressGroup> addresses, Attributes attributes) {
        channelHasAddresses = !addresses.isEmpty();
        if (listener != null) {
            listener.onResult(ResolutionResult.newBuilder()
                    .setAddresses(channelHasAddresses ? addresses : NOWHERE)
                    .setAttributes(attributes)
                    .setServiceConfig(serviceConfig)
                    .build());
        }
    }
}
