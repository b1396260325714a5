// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeRequest;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.HttpBridge;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulBridge;
import dev.muster.config.HostPort;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.response.Body;
import dev.muster.v1.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Consul clients register themselves. They expect a Consul agent on each host, and their ids are unique only per agent. This bridge
 * therefore emulates one agent per client address, which is the same at all nodes. Thread-safe.
 *
 * <p>Registration is enabled by a separate setting, {@code consul.registration}, so that an upgrade does not make a read-only bridge
 * accept writes. A service without any check is refused, because nothing would notice when its process ends.
 */
public final class AgentBridge implements HttpBridge {
    private static final Logger LOG = LoggerFactory.getLogger(AgentBridge.class);
    private static final int METHOD_NOT_ALLOWED = 405;

    private final Options options;
    private final HttpBridge reads;
    private final AgentIndex index = new AgentIndex();
    private final SpellingWarnings spelling = new SpellingWarnings(LOG::warn);

    /**
     * The settings of a node.
     *
     * @param enabled whether clients may register; if not, they learn which setting allows it
     * @param datacenter the name that clients see
     * @param host the address of the node's own host
     */
    public record Options(boolean enabled, String datacenter, String host) {}

    /** {@code reads} is the bridge for all other calls of Consul, whose errors have the same form. */
    public AgentBridge(Options options, HttpBridge reads) {
        this.options = options;
        this.reads = reads;
    }

    @Override
    public boolean covers(String path) {
        return AgentCall.of(path).isPresent();
    }

    @Override
    public CompletableFuture<BridgeResponse> answer(BridgeRequest request) {
        if (!options.enabled()) {
            throw Rejection.of(
                    Reason.REASON_UNSUPPORTED,
                    request.method() + " " + request.path()
                            + " belongs to the registration of clients of Consul, which is off at this node; set"
                            + " consul.registration to on");
        }
        AgentCall call = AgentCall.of(request.path()).orElseThrow();
        if (!request.method().equals(call.method())) {
            return CompletableFuture.completedFuture(new BridgeResponse(
                    METHOD_NOT_ALLOWED,
                    BridgeResponse.TEXT,
                    ByteString.copyFromUtf8("method " + request.method() + " (expected: " + call.method() + ")"),
                    Map.of("allow", call.method())));
        }
        return answer(call, request, new Agent(address(request), request.caller(ConsulBridge.token(request)), index));
    }

    private CompletableFuture<BridgeResponse> answer(AgentCall call, BridgeRequest request, Agent agent) {
        AgentWrites writes = new AgentWrites(agent, request::isAbandoned);
        String path = request.path();
        return switch (call) {
            case REGISTER -> written(register(request, agent, writes));
            case DEREGISTER -> written(writes.deregister(call.id(path)));
            case MAINTENANCE -> written(writes.maintain(call.id(path), enable(request)));
            case PASS -> written(writes.heartbeat(call.id(path), CheckStatus.PASSING));
            case WARN -> written(writes.heartbeat(call.id(path), CheckStatus.WARNING));
            case FAIL -> written(writes.heartbeat(call.id(path), CheckStatus.CRITICAL));
            case UPDATE ->
                written(writes.heartbeat(call.id(path), PostedCheck.status(ConsulJsonReader.parse(request.body()))));
            case SERVICES ->
                read(request, agent, state -> AgentJson.services(agent.instances(state), options.datacenter()));
            case CHECKS -> read(request, agent, state -> AgentJson.checks(agent.instances(state), state));
            case SERVICE ->
                read(
                        request,
                        agent,
                        state -> Body.of(AgentJson.service(agent.service(state, call.id(path)), options.datacenter())
                                .toString()));
        };
    }

    private CompletableFuture<?> register(BridgeRequest request, Agent agent, AgentWrites writes) {
        ConsulJsonReader posted = ConsulJsonReader.parse(request.body());
        PostedService service = PostedService.of(
                posted, agent.address(), request.parameter("ns").orElse(""));
        String name = service.instance().getKey().getService();
        Optional<String> misspelling = PostedService.misspelling(posted);
        return writes.register(service).thenRun(() -> misspelling.ifPresent(text -> spelling.warn(name, text)));
    }

    @Override
    public BridgeResponse error(BridgeRequest request, int status, String reason) {
        return reads.error(request, status, reason);
    }

    /**
     * Returns the host address of a client, preferring the {@code X-Forwarded-For} header of a load balancer. Clients could forge that,
     * but the address only separates ids and grants nothing. Loopback is replaced by the node's host, because it would be the same on
     * all nodes.
     */
    private String address(BridgeRequest request) {
        String address = request.header("x-forwarded-for")
                .map(addresses -> addresses.split(",", 2)[0].trim())
                .orElseGet(request::address)
                .replaceFirst("^\\[(.*)](:[0-9]+)?$|^([0-9.]+):[0-9]+$", "$1$3")
                .replaceFirst("%.*", "");
        if (!InetAddresses.isInetAddress(address)) {
            throw Rejection.invalid("X-Forwarded-For", address, "the IP address of the client");
        }
        String canonical = InetAddresses.toAddrString(InetAddresses.forString(address));
        return HostPort.isLoopback(canonical) && !HostPort.isLoopback(options.host()) ? options.host() : canonical;
    }

    private static boolean enable(BridgeRequest request) {
        String text = request.parameter("enable").orElse("");
        return switch (text) {
            case "true", "True", "TRUE", "t", "T", "1" -> true;
            case "false", "False", "FALSE", "f", "F", "0" -> false;
            default -> throw Rejection.invalid("enable", text, "true or false");
        };
    }

    private static CompletableFuture<BridgeResponse> written(CompletableFuture<?> write) {
        return write.thenApply(done -> BridgeResponse.empty(200));
    }

    private static CompletableFuture<BridgeResponse> read(
            BridgeRequest request, Agent agent, Function<RegistryState, Body> form) {
        // Refuse these parameters. If they were ignored, the answer would have unwanted entries, or the client would
        // poll in a tight loop.
        for (String name : List.of("filter", "hash")) {
            request.parameter(name).filter(value -> !value.isEmpty()).ifPresent(value -> {
                throw Rejection.invalid(name, value, "a request without this parameter, which is not supported");
            });
        }
        return agent.newest().thenApply(state -> BridgeResponse.of(BridgeResponse.JSON, form.apply(state)));
    }
}
