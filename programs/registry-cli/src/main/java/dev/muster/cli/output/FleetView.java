// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import dev.muster.client.FleetAdmin.Health;
import dev.muster.client.FleetAdmin.Host;
import dev.muster.client.FleetAdmin.Loss;
import dev.muster.client.FleetAdmin.Names;
import dev.muster.client.FleetAdmin.Report;
import dev.muster.client.FleetAdmin.Service;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Writes services and hosts with their health, and losses. Stateless. */
public final class FleetView {
    private static final Columns<Service> SERVICES = withHealth(
                    Columns.<Service>none()
                            .text("NAMESPACE", Service::namespace)
                            .text("SERVICE", Service::service),
                    Service::health)
            .text("VERSIONS", service -> names(service.versions()))
            .text("ZONES", service -> names(service.zones()))
            .optionalText("WEIGHT 0", service -> unlessZero(service.health().zeroWeight()))
            .optionalText("MAINTENANCE", service -> unlessZero(service.health().inMaintenance()))
            .details("ZONES", "VERSIONS", "UNCHECKED");

    private static final Columns<Host> HOSTS = withHealth(Columns.<Host>none().text("HOST", Host::host), Host::health)
            .number("SERVICES", host -> Integer.toString(host.services()))
            .number("SERVICES DOWN", host -> Integer.toString(host.servicesDown()))
            .text("ZONES", host -> names(host.zones()))
            .optionalText("WEIGHT 0", host -> unlessZero(host.health().zeroWeight()))
            .optionalText("MAINTENANCE", host -> unlessZero(host.health().inMaintenance()))
            .details("ZONES", "UNCHECKED");

    private static final Columns<Loss> LOSSES = Columns.<Loss>none()
            .time("TIME", Loss::time)
            .text("NAMESPACE", loss -> loss.key().namespace())
            .text("INSTANCE", loss -> loss.key().service() + "/" + loss.key().id())
            .text("HOST", Loss::host)
            .text("REASON", loss -> word(loss.reason()))
            .text("CAUSE", Loss::cause)
            .optionalText("ACKNOWLEDGED BY", loss -> loss.acknowledgedBy().orElse(""))
            .optionalText("MAINTENANCE", loss -> loss.inMaintenance() ? "yes" : "")
            .details("CAUSE");

    private FleetView() {}

    public static void services(Output output, Report<Service> report) {
        write(output, "services", report, SERVICES, FleetView::service);
    }

    public static void hosts(Output output, Report<Host> report) {
        write(output, "hosts", report, HOSTS, FleetView::host);
    }

    public static void losses(Output output, Report<Loss> report) {
        write(output, "losses", report, LOSSES, FleetView::loss);
    }

    /** Writes how many losses of the report were acknowledged. */
    public static void acknowledged(Output output, Report<Loss> report, int count) {
        int skipped = report.entries().size() - count;
        output.result(
                "acknowledged " + count + (count == 1 ? " loss" : " losses")
                        + (skipped == 0 ? "" : "; skipped " + skipped + " that changed meanwhile"),
                List.of(Integer.toString(count), Integer.toString(skipped)),
                () -> new JsonFields()
                        .number("acknowledged", count)
                        .number("skipped", skipped)
                        .toObject());
        warnAboutGap(output, report);
    }

    private static <T> void write(
            Output output, String what, Report<T> report, Columns<T> columns, Function<T, JsonFields> json) {
        output.list(columns, report.entries(), () -> {
            JsonFields coverage = new JsonFields().flag("complete", report.gap().isEmpty());
            report.gap().ifPresent(gap -> coverage.time("from", gap.until()).text("limit", gap.reason()));
            return PositionJson.put(new JsonFields(), report.position())
                    .object("coverage", coverage.toObject())
                    .array(
                            what,
                            report.entries().stream()
                                    .map(json)
                                    .map(JsonFields::toObject)
                                    .toList())
                    .toObject();
        });
        if (report.entries().isEmpty()) {
            output.printMessage("found no " + what);
        }
        warnAboutGap(output, report);
    }

    private static void warnAboutGap(Output output, Report<?> report) {
        report.gap()
                .ifPresent(gap -> output.printMessage(
                        "warning: losses until " + Columns.seconds(gap.until()) + " may be missing: " + gap.reason()));
    }

    private static <T> Columns<T> withHealth(Columns<T> columns, Function<T, Health> health) {
        return columns.text("CONDITION", row -> word(health.apply(row).condition()))
                .number("INSTANCES", row -> Integer.toString(health.apply(row).instances()))
                .number("SERVING", row -> Integer.toString(health.apply(row).serving()))
                .number("HELD", row -> Integer.toString(health.apply(row).held()))
                .number("LOST", row -> Integer.toString(health.apply(row).lost()))
                .number("FAILING", row -> Integer.toString(health.apply(row).failingChecks()))
                .number("UNCHECKED", row -> Integer.toString(health.apply(row).idleChecks()));
    }

    private static JsonFields service(Service service) {
        return put(
                        new JsonFields().text("namespace", service.namespace()).text("service", service.service()),
                        service.health())
                .texts("versions", service.versions().mostFrequent())
                .number("versionsTotal", service.versions().total())
                .texts("zones", service.zones().mostFrequent())
                .number("zonesTotal", service.zones().total());
    }

    private static JsonFields host(Host host) {
        return put(new JsonFields().text("host", host.host()), host.health())
                .number("services", host.services())
                .number("servicesDown", host.servicesDown())
                .texts("zones", host.zones().mostFrequent())
                .number("zonesTotal", host.zones().total());
    }

    private static JsonFields loss(Loss loss) {
        return new JsonFields()
                .text("namespace", loss.key().namespace())
                .text("service", loss.key().service())
                .text("id", loss.key().id())
                .time("time", loss.time())
                .text("host", loss.host())
                .text("reason", word(loss.reason()))
                .text("cause", loss.cause())
                .flag("acknowledged", loss.acknowledgedBy().isPresent())
                .text("acknowledgedBy", loss.acknowledgedBy().orElse(""))
                .flag("inMaintenance", loss.inMaintenance());
    }

    private static JsonFields put(JsonFields fields, Health health) {
        return fields.text("condition", word(health.condition()))
                .number("instances", health.instances())
                .number("serving", health.serving())
                .number("held", health.held())
                .number("lost", health.lost())
                .number("failingChecks", health.failingChecks())
                .number("idleChecks", health.idleChecks())
                .number("zeroWeight", health.zeroWeight())
                .number("inMaintenance", health.inMaintenance());
    }

    private static String unlessZero(int count) {
        return count == 0 ? "" : Integer.toString(count);
    }

    private static String names(Names names) {
        int more = names.total() - names.mostFrequent().size();
        return String.join(",", names.mostFrequent()) + (more == 0 ? "" : " and " + more + " more");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
