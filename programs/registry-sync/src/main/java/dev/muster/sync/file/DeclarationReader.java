// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.ValueParsers;
import dev.muster.config.check.Check;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.config.document.ProblemCollector;
import dev.muster.config.document.Section;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.PackedInstance;
import dev.muster.sync.reconcile.ReservedNameRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads one item of {@code instances}. Use it once. */
final class DeclarationReader {
    private static final Pattern ENDPOINT_FIELD =
            Pattern.compile("endpoints\\[([0-9]+)]\\.(\\w+): (.*)", Pattern.DOTALL);

    private final Section item;
    private final ProblemCollector problems;
    private final Map<String, Section> endpointBlocks = new LinkedHashMap<>();

    DeclarationReader(Section item, ProblemCollector problems) {
        this.item = item;
        this.problems = problems;
    }

    /** Returns the instance, or reports its problems. {@code namespace} applies if it names none. */
    Optional<ServiceFileInstance> read(Owner owner, String namespace) {
        int earlierProblems = problems.count();
        InstanceKey key = InstanceKey.of(
                item.get("namespace", namespace, DeclarationReader::namespace),
                ServiceName.lowerCase(item.required("service", Function.identity())),
                item.required("id", Function.identity()));
        ServiceInstance plain = ServiceInstance.of(key)
                .endpoints(endpoints())
                .zone(item.get("zone", "", Function.identity()))
                .version(item.get("version", "", Function.identity()))
                .weight(item.get("weight", ServiceInstance.DEFAULT_WEIGHT, ValueParsers.number(1, Limits.MAX_WEIGHT)))
                .metadata(metadata())
                .metadata(Owner.METADATA_KEY, owner.text());
        ServiceInstance instance = item.section("check")
                .flatMap(this::check)
                .map(check -> plain.metadata(Check.METADATA_KEY, check.toJson()).status(InstanceStatus.STARTING))
                .orElse(plain);
        if (item.has("status")) {
            item.addProblem("status", "not a part of files; set it with 'muster services update'");
        }
        item.reportUnknownKeys();
        if (problems.count() == earlierProblems) {
            InstanceValidator.problem(instance).ifPresent(this::reportRefusal);
        }
        return problems.count() == earlierProblems
                ? Optional.of(new ServiceFileInstance(new PackedInstance(instance), item.has("weight")))
                : Optional.empty();
    }

    static String namespace(String text) {
        if (text.isEmpty() || ReservedNameRules.isNamespace(text)) {
            throw new IllegalArgumentException("a name other than muster and locks");
        }
        return text;
    }

    private List<Endpoint> endpoints() {
        item.section("endpoints").ifPresent(all -> {
            for (String name : all.keys()) {
                all.section(name).ifPresent(block -> endpointBlocks.put(name, block));
            }
        });
        List<Endpoint> endpoints = new ArrayList<>();
        endpointBlocks.forEach((name, block) -> {
            if (!block.has("port")) {
                block.addProblem("port", "missing (expected: a port)");
            }
            endpoints.add(new Endpoint(
                    name,
                    block.get("protocol", name, Function.identity()),
                    block.required("host", Function.identity()),
                    block.get("port", 1, ValueParsers.number(1, Limits.MAX_PORT))));
            block.reportUnknownKeys();
        });
        return endpoints;
    }

    private Map<String, String> metadata() {
        Optional<Section> section = item.section("metadata");
        section.ifPresent(block -> block.keys().stream()
                .filter(ReservedNameRules::isMetadataKey)
                .forEach(
                        key -> block.addProblem(key, "reserved (expected: a key that does not begin with 'muster.')")));
        return section.map(Section::texts).orElse(Map.of());
    }

    private Optional<Check> check(Section block) {
        if (block.has("exec")) {
            block.addProblem("exec", "checkers run no commands (expected: tcp, http or grpc); a unit of a keeper can");
            return Optional.empty();
        }
        try {
            return Optional.of(Check.of(block.texts()).requireEndpoint(endpointBlocks.keySet()));
        } catch (InvalidCheckException e) {
            problems.add(block.lineOf(e.key()), (e.key().isEmpty() ? "" : "check.") + e.getMessage());
            return Optional.empty();
        }
    }

    private void reportRefusal(String refusal) {
        Matcher endpoint = ENDPOINT_FIELD.matcher(refusal);
        if (endpoint.matches()) {
            List.copyOf(endpointBlocks.values())
                    .get(Integer.parseInt(endpoint.group(1)))
                    .addProblem(endpoint.group(2), endpoint.group(3));
        } else {
            problems.add(item.lineOf(refusal.split("\\W", 2)[0]), refusal);
        }
    }
}
