// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import dev.muster.client.ServiceInstance;
import dev.muster.sync.reconcile.Plan;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.sync.reconcile.Step;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the differences between files and the registry as table rows and JSON. Stateless. */
public final class PlanView {
    public static final Columns<Step> COLUMNS = Columns.<Step>none()
            .text("ACTION", PlanView::action)
            .text("INSTANCE", step -> step.key().toString())
            .text("DETAILS", PlanView::details);

    private static final String NONE = "(none)";

    private PlanView() {}

    public static String summary(Plan plan, boolean dryRun) {
        return plan.count(Step.Kind.ADD) + (dryRun ? " to add, " : " added, ")
                + plan.count(Step.Kind.CHANGE) + (dryRun ? " to change, " : " changed, ")
                + plan.count(Step.Kind.REMOVE) + (dryRun ? " to remove, " : " removed, ")
                + plan.unchanged() + " unchanged";
    }

    /** Returns the document for {@link Output#document}. */
    public static Map<String, Object> document(Plan plan, boolean dryRun) {
        return ImmutableMap.of(
                "dryRun",
                dryRun,
                "changes",
                Lists.transform(plan.steps(), PlanView::json),
                "unchanged",
                plan.unchanged());
    }

    private static JsonObject json(Step step) {
        Optional<ServiceInstance> before = step.before();
        Optional<ServiceInstance> after = step.after();
        return InstanceView.key(step.key())
                .text("action", action(step))
                .pairs("before", differing(before, after))
                .pairs("after", differing(after, before))
                .toObject();
    }

    private static String action(Step step) {
        return step.kind().name().toLowerCase(Locale.ROOT);
    }

    private static String details(Step step) {
        if (step.kind() != Step.Kind.CHANGE) {
            return InstanceView.endpoints(step.after().or(step::before).orElseThrow());
        }
        Optional<ServiceInstance> listed = step.before();
        Optional<ServiceInstance> wanted = step.after();
        Map<String, String> before = differing(listed, wanted);
        Map<String, String> after = differing(wanted, listed);
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .map(name -> name + ": " + before.getOrDefault(name, NONE) + " -> " + after.getOrDefault(name, NONE))
                .collect(Collectors.joining("; "));
    }

    /** Returns the properties of the instance {@code side} that are missing or different in the instance {@code other}. */
    private static Map<String, String> differing(Optional<ServiceInstance> side, Optional<ServiceInstance> other) {
        Map<String, String> values = side.map(PlanView::values).orElseGet(TreeMap::new);
        other.ifPresent(instance -> values(instance).forEach(values::remove));
        return values;
    }

    private static Map<String, String> values(ServiceInstance instance) {
        Map<String, String> values = new TreeMap<>();
        values.put("endpoints", InstanceView.endpoints(instance));
        values.put("zone", instance.zone());
        values.put("version", instance.version());
        values.put("weight", Integer.toString(instance.weight()));
        values.put("status", instance.status().name().toLowerCase(Locale.ROOT));
        values.values().removeIf(String::isEmpty);
        instance.metadata()
                .forEach((key, value) ->
                        values.put(ReservedNameRules.isMetadataKey(key) ? key : "metadata." + key, value));
        return values;
    }
}
