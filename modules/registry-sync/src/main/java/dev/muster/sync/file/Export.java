// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import com.google.common.collect.ImmutableMap;
import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.Reserved;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Turns listed instances into documents that {@link InstanceFiles} reads. Equal instances give equal texts. Stateless. */
public final class Export {
    /** The owner in the document for instances that have none. */
    private static final String NO_OWNER = "exported";

    private static final Comparator<ServiceInstance> ORDER = Comparator.comparing(
                    (ServiceInstance each) -> each.namespace())
            .thenComparing(ServiceInstance::service)
            .thenComparing(ServiceInstance::id);

    private Export() {}

    /** Whether an instance belongs into a file: neither its program nor another kind of owner maintains it. */
    public static boolean includes(ServiceInstance instance) {
        return !Owner.isItsProgram(instance)
                && Owner.of(instance)
                        .map(owner -> owner.nameInFiles().isPresent())
                        .orElse(true);
    }

    /** Returns one document for each owner, as maps, lists, texts and numbers. {@code warnings} learns what a file cannot express. */
    public static List<Map<String, Object>> documents(List<ServiceInstance> instances, Consumer<String> warnings) {
        Map<String, List<Object>> byOwner = new TreeMap<>();
        for (ServiceInstance instance : instances.stream().sorted(ORDER).toList()) {
            String owner = Owner.of(instance).flatMap(Owner::nameInFiles).orElse(NO_OWNER);
            byOwner.computeIfAbsent(owner, unused -> new ArrayList<>()).add(item(instance, warnings));
        }
        List<Map<String, Object>> documents = new ArrayList<>();
        byOwner.forEach((owner, items) -> documents.add(ImmutableMap.of("owner", owner, "instances", items)));
        return documents;
    }

    /** Returns the text of a file with these documents. */
    public static String yaml(List<Map<String, Object>> documents) {
        // The values are from other users. Characters that reorder the text on a terminal must appear as escapes.
        boolean hasInvisible =
                documents.toString().codePoints().anyMatch(each -> Character.getType(each) == Character.FORMAT);
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new SchemaWithOneResolver())
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setNonPrintableStyle(NonPrintableStyle.ESCAPE)
                .setUseUnicodeEncoding(!hasInvisible)
                .build();
        return new Dump(settings).dumpAllToString(documents.iterator());
    }

    private static Map<String, Object> item(ServiceInstance instance, Consumer<String> warnings) {
        Map<String, Object> endpoints = new LinkedHashMap<>();
        for (Endpoint each : instance.endpoints()) {
            endpoints.put(
                    each.name(),
                    ImmutableMap.of("host", each.host(), "port", each.port(), "protocol", each.protocol()));
        }
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.keySet().removeIf(Reserved::isMetadataKey);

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
        Declaration.check(instance).ifPresent(check -> item.put("check", check.fields()));
        if (!item.containsKey("check") && instance.metadata().containsKey(Check.METADATA_KEY)) {
            warnings.accept(instance.key() + ": its check is left out, because it is invalid");
        }
        item.values().removeIf(value -> value.equals("") || value.equals(Map.of()));
        return item;
    }

    /** The serializer asks for the resolver twice for each scalar, and {@link CoreSchema} builds a new one each time. */
    private static final class SchemaWithOneResolver extends CoreSchema {
        private final ScalarResolver resolver = super.getScalarResolver();

        @Override
        public ScalarResolver getScalarResolver() {
            return resolver;
        }
    }
}
