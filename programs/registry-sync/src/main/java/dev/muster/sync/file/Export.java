// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.system.UnitNames;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.PackedInstance;
import dev.muster.sync.reconcile.ReservedNameRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;

/**
 * Turns listed instances into documents that {@link InstanceFiles} reads. Equal instances give equal texts. It reads
 * all instances before it writes the first, so a failed read leaves no partial file. Immutable.
 *
 * <p>The instances are sorted, with one document for each owner. In JSON, the documents are in the array
 * {@code documents}, which {@code muster apply} reads too. Texts such as {@code no}, {@code 12:30} and
 * {@code 2026-12-28} have quotes, so that tools of YAML 1.1, such as Ansible and Helm, read the same values. A file
 * cannot have the weight 0, an invalid check, or metadata that leaves no room for the owner; each causes a warning.
 */
public final class Export {
    /** The JSON key for the list of {@link #documents}. Unlike YAML, a JSON text holds only one document. */
    public static final String DOCUMENTS = "documents";

    /** The owner in the document for instances that have none. */
    private static final String NO_OWNER = "exported";

    private static final Comparator<PackedInstance> ORDER = Comparator.comparing(
            PackedInstance::key,
            Comparator.comparing(InstanceKey::namespace)
                    .thenComparing(InstanceKey::service)
                    .thenComparing(InstanceKey::id));

    private static final String LIST_START = "instances:\n";
    private static final String ITEM_START = "  - ";
    private static final int ITEMS_PER_PART = 100;

    private final Map<String, List<PackedInstance>> byOwner = new TreeMap<>();
    private boolean hasInvisible;

    /** Consumes all instances of the stream. {@code warnings} receives a line for each value that a file cannot express. */
    public Export(Stream<ServiceInstance> instances, Consumer<String> warnings) {
        instances.forEachOrdered(instance -> {
            String owner = Owner.of(instance).flatMap(Owner::nameInFiles).orElse(NO_OWNER);
            byOwner.computeIfAbsent(owner, _ -> new ArrayList<>()).add(new PackedInstance(instance));
            refusal(instance, Owner.ofFile(owner)).ifPresent(warnings);
            String values = item(instance, warnings).toString();
            hasInvisible |= values.codePoints().anyMatch(each -> Character.getType(each) == Character.FORMAT);
        });
        byOwner.values().forEach(all -> all.sort(ORDER));
    }

    /**
     * Returns a warning if {@code muster apply} would refuse the instance. For example, one that was registered without
     * a file may have no room for the owner in its metadata.
     */
    private static Optional<String> refusal(ServiceInstance instance, Owner owner) {
        return InstanceValidator.problem(instance.metadata(Owner.METADATA_KEY, owner.text()))
                .map(problem -> instance.key() + ": correct it in the file, or apply will refuse it: " + problem
                        + (problem.startsWith("metadata") ? "; apply adds the entry " + Owner.METADATA_KEY : ""));
    }

    /** Whether an instance belongs into a file: neither its program, nor a keeper, nor another kind of owner maintains it. */
    public static boolean includes(ServiceInstance instance) {
        return !Owner.isItsProgram(instance)
                && UnitNames.hostOf(instance.namespace(), instance.service()).isEmpty()
                && Owner.of(instance)
                        .map(owner -> owner.nameInFiles().isPresent())
                        .orElse(true);
    }

    public boolean isEmpty() {
        return byOwner.isEmpty();
    }

    /**
     * Returns one document for each owner, as maps, lists, strings and numbers. The lists are lazy views that build an
     * item on each access.
     */
    public List<Map<String, Object>> documents() {
        List<Map<String, Object>> documents = new ArrayList<>();
        byOwner.forEach((owner, all) -> documents.add(ImmutableMap.of("owner", owner, "instances", items(all))));
        return documents;
    }

    /**
     * Passes on the text of a file with the {@link #documents}, in parts. Each part but the last ends with an empty item, which
     * {@link InstanceFiles} rejects: {@code apply --prune} must not take the output of an interrupted export for all instances.
     */
    public void writeYaml(Consumer<String> parts) {
        Dump dump = dump();
        StringBuilder pending = new StringBuilder();
        byOwner.forEach((owner, all) -> {
            pending.append(pending.isEmpty() ? "" : "---\n")
                    .append(dump.dumpToString(Map.of("owner", owner)))
                    .append(LIST_START);
            for (List<PackedInstance> some : Lists.partition(all, ITEMS_PER_PART)) {
                parts.accept(pending.append(ITEM_START).toString());
                String list = dump.dumpToString(Map.of("instances", items(some)));
                pending.setLength(0);
                pending.append(list, LIST_START.length() + ITEM_START.length(), list.length());
            }
        });
        parts.accept(pending.toString());
    }

    private static List<Map<String, Object>> items(List<PackedInstance> instances) {
        return Lists.transform(instances, each -> item(each.unpack(), alreadyReported -> {}));
    }

    private Dump dump() {
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new PortableSchema())
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setNonPrintableStyle(NonPrintableStyle.ESCAPE)
                // Escape characters that reorder the text on a terminal, because the values come from other users.
                .setUseUnicodeEncoding(!hasInvisible)
                .build();
        return new Dump(settings);
    }

    private static Map<String, Object> item(ServiceInstance instance, Consumer<String> warnings) {
        Map<String, Object> endpoints = new LinkedHashMap<>();
        for (Endpoint each : instance.endpoints()) {
            endpoints.put(
                    each.name(),
                    ImmutableMap.of("host", each.host(), "port", each.port(), "protocol", each.protocol()));
        }
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.keySet().removeIf(ReservedNameRules::isMetadataKey);

        Map<String, Object> item = new LinkedHashMap<>();
        item.put("service", instance.service());
        item.put("id", instance.id());
        item.put("namespace", instance.namespace());
        item.put("zone", instance.zone());
        item.put("version", instance.version());
        if (instance.weight() == 0) {
            warnings.accept(instance.key() + ": the weight 0 is left out, because files cannot have it");
        } else if (instance.weight() != ServiceInstance.DEFAULT_WEIGHT) {
            item.put("weight", instance.weight());
        }
        item.put("endpoints", endpoints);
        item.put("metadata", metadata);
        ServiceFileInstance.check(instance).ifPresent(check -> item.put("check", check.fields()));
        if (!item.containsKey("check") && instance.metadata().containsKey(Check.METADATA_KEY)) {
            warnings.accept(instance.key() + ": its check is left out, because it is invalid");
        }
        item.values().removeIf(value -> value.equals("") || value.equals(Map.of()));
        return item;
    }
}
