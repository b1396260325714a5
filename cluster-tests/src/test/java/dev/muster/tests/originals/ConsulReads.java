// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.muster.bridge.ConsulTags;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the reads of instances that were registered with Muster's own API. Consul gets the same instances as external services,
 * each on a node with the name of its host.
 */
final class ConsulReads {
    private static final String JSON = "application/json";
    private static final String HEALTH = "/v1/health/service/orders";
    private static final List<String> LISTS = List.of(
            HEALTH,
            HEALTH + "?passing",
            "/v1/catalog/service/orders",
            "/v1/health/checks/orders",
            "/v1/catalog/services",
            "/v1/catalog/nodes",
            "/v1/health/state/any",
            "/v1/health/state/critical");
    private static final List<String> TAGS = List.of("v1", "v2", "Blue", "list=a,b", "^a\\.b$", "ä & <b>");
    private static final Duration SHORT_WAIT = Duration.ofMillis(200);
    private static final Duration LONG_WAIT = Duration.ofSeconds(5);
    private static final Duration UNTIL_A_CHANGE = Duration.ofSeconds(30);
    private static final int RANDOM_STEPS = 60;

    private final Comparison both;
    private final URI consul;
    private final URI muster;

    private record Instance(String service, String id, String host, List<String> tags, int weight, boolean isUp) {}

    /** The index of a list at each server. */
    private record Position(String list, long original, long muster) {}

    /** A blocking query at each server. */
    private record Waiting(String list, CompletableFuture<Answer> original, CompletableFuture<Answer> muster) {}

    ConsulReads(Comparison both, URI consul, URI muster) {
        this.both = both;
        this.consul = consul;
        this.muster = muster;
    }

    /** Leaves no instance behind. */
    void compare(Random random) {
        List<Instance> instances = List.of(
                new Instance("orders", "o1", "192.0.2.1", List.of("v1", "Blue", "list=a,b"), 100, true),
                new Instance("orders", "o2", "2001:db8::2", List.of("v2"), 1, false),
                new Instance("orders", "o3", "o3.invalid", List.of(), 7, true),
                new Instance("my.web", "w1", "192.0.2.4", List.of(), 100, true));
        readLists("empty");
        instances.forEach(this::register);
        readLists("lists");
        parameters();
        otherCalls();
        blockingQueries();
        instances.forEach(this::remove);
        randomChanges(random);
    }

    private void readLists(String step) {
        LISTS.forEach(list -> get(step, list));
    }

    private void parameters() {
        for (String query : List.of(
                "passing=1",
                "passing=t",
                "passing=TRUE",
                "passing=false",
                "tag=v1",
                "tag=blue&tag=V1",
                "tag=v1&tag=v2",
                "tag=list%3Da,b",
                "tag=",
                "stale",
                "consistent",
                "cached",
                "dc=dc1",
                "dc=",
                "near=_agent",
                "pretty",
                "index=0",
                "index=&wait=",
                "wait=0.5s",
                "token=",
                "filter=",
                "unknown=1")) {
            get("parameter", HEALTH + "?" + query);
            get("parameter", "/v1/catalog/service/orders?" + query);
        }
        for (String query : List.of("passing=yes", "index=x", "index=-1", "wait=soon", "wait=5")) {
            get("invalid", HEALTH + "?" + query);
        }
        for (String query :
                List.of("filter=Service.Port==80", "node-meta=a:b", "dc=dc2", "ns=test", "stale&consistent")) {
            get("special", HEALTH + "?" + query);
        }
        for (String name : List.of("ORDERS", "my.web", "my%2Eweb", "unknown", "no%20name")) {
            get("name", "/v1/health/service/" + name);
        }
    }

    private void otherCalls() {
        for (String path : List.of("agent/self", "status/leader", "status/peers", "catalog/datacenters")) {
            get("cluster", "/v1/" + path);
        }
        for (String state : List.of("passing", "warning", "unknown")) {
            get("state", "/v1/health/state/" + state);
        }
        for (String path : List.of(
                "kv/a",
                "session/list",
                "query",
                "agent/members",
                "catalog/node/a",
                "health/node/a",
                "health/service/")) {
            get("unsupported", "/v1/" + path);
        }
        both.send("unsupported", Request.of("POST", HEALTH));
    }

    private void blockingQueries() {
        Instance added = new Instance("orders", "o9", "192.0.2.9", List.of("new"), 100, false);
        for (String list : LISTS) {
            Position known = position(list, 0);
            Waiting waiting = block(known, UNTIL_A_CHANGE);
            compare("no change", block(known, SHORT_WAIT));
            assertThat(List.of(waiting.original(), waiting.muster())).as(list).noneMatch(CompletableFuture::isDone);

            register(added);
            compare("change", waiting);
            compare("older index", block(known, UNTIL_A_CHANGE));
            remove(added);
        }
        compare("higher index", block(position(HEALTH, 1_000), LONG_WAIT));
    }

    private Position position(String list, long offset) {
        return new Position(list, index(list, consul) + offset, index(list, muster) + offset);
    }

    private Waiting block(Position known, Duration wait) {
        String list = known.list();
        return new Waiting(
                list, block(list, consul, known.original(), wait), block(list, muster, known.muster(), wait));
    }

    private void compare(String step, Waiting waiting) {
        Comparison.Answers answers = new Comparison.Answers(
                waiting.original().join(), waiting.muster().join());
        both.compare(step, Request.of("GET", waiting.list()), answers);
    }

    /** Sends a blocking query. The answer gets two further headers: whether it took the whole time, and how the index has moved. */
    private static CompletableFuture<Answer> block(String list, URI server, long index, Duration wait) {
        String target = list + (list.contains("?") ? "&" : "?") + "index=" + index + "&wait=" + wait.toMillis() + "ms";
        return CompletableFuture.supplyAsync(
                () -> {
                    long start = System.nanoTime();
                    Answer answer = Request.of("GET", target).sendTo(server);
                    Map<String, String> headers = new HashMap<>(answer.headers());
                    headers.put("waited", Boolean.toString(System.nanoTime() - start >= wait.toNanos()));
                    headers.put("index-moved", Integer.toString(Long.compare(index(answer), index)));
                    return new Answer(answer.status(), headers, answer.body());
                },
                task -> new Thread(task, "blocking-query").start());
    }

    private void randomChanges(Random random) {
        Map<String, Instance> instances = new HashMap<>();
        Map<String, Answer> last = new HashMap<>();
        for (int step = 0; step < RANDOM_STEPS; step++) {
            Instance instance = randomInstance(random);
            if (random.nextInt(3) == 0 && instances.remove(instance.id()) != null) {
                remove(instance);
            } else {
                register(instance);
                instances.put(instance.id(), instance);
            }
            for (String list : LISTS) {
                Answer answer = get("random " + step, list).muster();
                Answer before = last.put(list, answer);
                if (before != null && !before.body().equals(answer.body())) {
                    assertThat(index(answer)).as("step %d, %s", step, list).isGreaterThan(index(before));
                }
            }
        }
        instances.values().forEach(this::remove);
    }

    private static Instance randomInstance(Random random) {
        int number = 1 + random.nextInt(6);
        List<String> tags = random.ints(random.nextInt(3), 0, TAGS.size())
                .mapToObj(TAGS::get)
                .toList();
        String service = number <= 4 ? "orders" : "web";
        return new Instance(
                service, "r" + number, "192.0.2." + number, tags, 1 + random.nextInt(3), random.nextBoolean());
    }

    private void register(Instance instance) {
        Gson gson = new Gson();
        write(muster, "PUT", path(instance), """
                {"endpoints": [{"name": "http", "protocol": "http", "host": "%s", "port": 80}], "weight": %d, "status": "%s",
                 "metadata": {"team": "red", "tags": %s}}""".formatted(
                        instance.host(),
                        instance.weight(),
                        instance.isUp() ? "up" : "down",
                        gson.toJson(ConsulTags.write(instance.tags()))));
        write(consul, "PUT", "/v1/catalog/register", """
                {"Node": "%1$s", "Address": "%1$s", "TaggedAddresses": {"lan": "%1$s", "wan": "%1$s"}, "NodeMeta": {},
                 "Service": {"ID": "%2$s", "Service": "%3$s", "Address": "%1$s", "Port": 80, "Tags": %4$s,
                             "Meta": {"team": "red"}, "Weights": {"Passing": %5$d, "Warning": 1}},
                 "Check": {"CheckID": "service:%2$s", "ServiceID": "%2$s", "Name": "Muster status", "Status": "%6$s"}}""".formatted(
                        instance.host(),
                        instance.id(),
                        instance.service(),
                        gson.toJson(instance.tags()),
                        instance.weight(),
                        instance.isUp() ? "passing" : "critical"));
    }

    private void remove(Instance instance) {
        write(muster, "DELETE", path(instance), "");
        write(consul, "PUT", "/v1/catalog/deregister", "{\"Node\": \"" + instance.host() + "\"}");
    }

    private static String path(Instance instance) {
        return "/v1/services/" + instance.service() + "/" + instance.id();
    }

    private static void write(URI server, String method, String path, String body) {
        Answer answer = Request.of(method, path).withBody(JSON, body).sendTo(server);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    private Comparison.Answers get(String step, String target) {
        return both.send(step, Request.of("GET", target));
    }

    private static long index(String list, URI server) {
        return index(Request.of("GET", list).sendTo(server));
    }

    private static long index(Answer answer) {
        return Long.parseLong(answer.headers().getOrDefault("x-consul-index", "0"));
    }
}
