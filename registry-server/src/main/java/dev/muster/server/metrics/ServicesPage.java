// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.muster.core.name.ServiceName;
import dev.muster.response.Body;
import dev.muster.server.fleet.FleetCountsSnapshot;
import dev.muster.server.fleet.InstanceState;
import dev.muster.v1.ExpiringCredential;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes the metrics of each service and host in the text format of Prometheus. The library of Prometheus would need all series in memory at
 * once. Series with the value 0 are left out, except for the state "serving", because most services have no other state. Stateless.
 */
public final class ServicesPage {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final String REVISION = "muster_fleet_revision";

    private static final String CREDENTIAL = "muster_client_valid_until_timestamp_seconds";
    private static final int MAX_CREDENTIALS = 200;

    /**
     * What one caller may see.
     *
     * @param credentials those of clients that expire soon, the first to expire first
     */
    public record Content(FleetCountsSnapshot census, List<ExpiringCredential> credentials) {}

    private ServicesPage() {}

    public static Body of(Content content) {
        return of(content, List.of());
    }

    public static Body of(Content content, List<String> comments) {
        FleetCountsSnapshot census = content.census();
        return Body.streamed(
                Iterables.concat(
                        Lists.transform(comments, comment -> "# " + comment + "\n"),
                        List.of(head(REVISION, "The revision of the registry that this page shows.") + REVISION + " "
                                + census.revision() + "\n"),
                        families("service", census.services(), ServicesPage::labels),
                        families("host", census.hosts(), host -> label("host", host)),
                        credentials(content.credentials())),
                census.heapBytes());
    }

    /** Returns the series of credential expiries. If a client has several credentials of one kind, the first to expire counts. */
    private static List<String> credentials(List<ExpiringCredential> all) {
        Map<String, String> lines = new LinkedHashMap<>();
        for (ExpiringCredential each : all) {
            if (!each.getShortLived() && lines.size() < MAX_CREDENTIALS) {
                String labels = label("client", each.getName()) + "," + label("kind", each.getKind());
                lines.putIfAbsent(labels, CREDENTIAL + "{" + labels + "} " + each.getExpiresMillis() / 1_000 + "\n");
            }
        }
        String help = "When the credential of a client expires, for the first " + MAX_CREDENTIALS
                + " that expire within 30 days.";
        return lines.isEmpty() ? List.of() : List.of(head(CREDENTIAL, help) + String.join("", lines.values()));
    }

    private static <N> Iterable<String> families(
            String noun, List<FleetCountsSnapshot.Row<N>> rows, Function<N, String> labels) {
        String condition = "muster_" + noun + "_condition";
        String instances = "muster_" + noun + "_instances";
        return Iterables.concat(
                List.of(head(condition, "1 for the condition that the " + noun + " has.")),
                Lists.transform(
                        rows,
                        row -> line(
                                condition,
                                labels.apply(row.name()),
                                label("condition", FleetLabels.of(row.condition())),
                                1)),
                List.of(head(instances, "Instances and losses of the " + noun + " by their state.")),
                Lists.transform(rows, row -> states(instances, labels.apply(row.name()), row)));
    }

    private static String states(String metric, String labels, FleetCountsSnapshot.Row<?> row) {
        return FleetLabels.STATES.stream()
                .filter(state -> state == InstanceState.SERVING || row.count(state) > 0)
                .map(state -> line(metric, labels, label("state", FleetLabels.of(state)), row.count(state)))
                .collect(Collectors.joining());
    }

    private static String head(String metric, String help) {
        return "# HELP " + metric + " " + help + "\n# TYPE " + metric + " gauge\n";
    }

    private static String line(String metric, String names, String label, int value) {
        return metric + "{" + names + "," + label + "} " + value + "\n";
    }

    private static String labels(ServiceName name) {
        return label("namespace", name.namespace()) + "," + label("service", name.service());
    }

    private static String label(String name, String value) {
        return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }
}
