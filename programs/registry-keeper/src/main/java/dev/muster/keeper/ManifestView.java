// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.muster.config.ValueParsers;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.manifest.Manifest.Probe;
import dev.muster.keeper.manifest.Manifest.Route;
import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.manifest.OverlapCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats a parsed manifest, including default values, as a table row or as JSON. Stateless. */
final class ManifestView {
    static final List<String> HEADERS =
            List.of("UNIT", "SERVICE", "ID", "ENDPOINTS", "READY", "ALIVE", "START", "DRAIN", "GRACE");

    private static final Gson JSON = new Gson();

    private ManifestView() {}

    /** The table row for {@link #HEADERS}. Cells without a value are empty. */
    static List<String> cells(Manifest manifest) {
        Optional<Listing> listing = manifest.listing();
        return List.of(
                manifest.unit(),
                listing.map(each -> (each.namespace().isEmpty() ? "" : each.namespace() + "/") + each.service())
                        .orElse(""),
                listing.map(Listing::id).orElse(""),
                listing.map(ManifestView::endpoints).orElse(""),
                manifest.ready().map(ManifestView::probe).orElse(""),
                manifest.alive().map(ManifestView::probe).orElse(""),
                ValueParsers.text(manifest.start()),
                ValueParsers.text(manifest.drain()),
                ValueParsers.text(manifest.grace()));
    }

    /** Says how the keeper replaces the process of a unit. */
    static String replacement(Manifest manifest) {
        return OverlapCheck.obstacle(manifest)
                        .map(obstacle -> "stops the process first, because " + obstacle)
                        .orElse("overlaps with the old process")
                + (manifest.replacesEarly()
                        ? "; it also begins when the heap of a JVM is nearly full"
                                + (OverlapCheck.obstacle(manifest).isPresent() ? " and can grow" : "")
                        : "")
                + (manifest.memoryLimit().isPresent() ? "; it also begins when the unit stays above memory.limit" : "");
    }

    private static String endpoints(Listing listing) {
        return listing.endpoints().stream()
                .map(each -> each.name() + "=" + each.host() + ":" + port(each))
                .collect(Collectors.joining(", "));
    }

    private static String probe(Probe probe) {
        return kind(probe.target()) + " " + text(probe.target()) + " every " + ValueParsers.text(probe.every());
    }

    static JsonObject json(Manifest manifest) {
        JsonObject json = new JsonObject();
        json.addProperty("unit", manifest.unit());
        json.addProperty("kind", manifest.kind().name().toLowerCase(Locale.ROOT));
        json.add("argv", JSON.toJsonTree(manifest.argv()));
        json.add("environment", JSON.toJsonTree(new TreeMap<>(manifest.environment())));
        json.addProperty("folder", manifest.folder().toString());
        json.add(
                "environmentFiles",
                JSON.toJsonTree(manifest.launch().environmentFiles().stream()
                        .map(Path::toString)
                        .toList()));
        manifest.launch().user().ifPresent(user -> json.addProperty("user", user));
        json.add("before", JSON.toJsonTree(manifest.launch().before()));
        json.add("after", JSON.toJsonTree(manifest.after()));
        manifest.listing().ifPresent(listing -> json.add("register", json(listing)));
        manifest.pidFile().ifPresent(file -> json.addProperty("pidFile", file.toString()));
        json.add("stop", JSON.toJsonTree(manifest.stop()));
        json.add("reload", JSON.toJsonTree(manifest.reload()));
        manifest.signals().stop().ifPresent(signal -> json.addProperty("stopSignal", "SIG" + signal));
        manifest.signals().reload().ifPresent(signal -> json.addProperty("reloadSignal", "SIG" + signal));
        json.add("check", JSON.toJsonTree(manifest.check()));
        manifest.ready().ifPresent(probe -> json.add("ready", json(probe)));
        manifest.alive().ifPresent(probe -> json.add("alive", json(probe)));
        json.addProperty("startMillis", manifest.start().toMillis());
        json.addProperty("trialMillis", manifest.trial().toMillis());
        json.addProperty("drainMillis", manifest.drain().toMillis());
        json.addProperty("graceMillis", manifest.grace().toMillis());
        JsonObject restart = new JsonObject();
        restart.addProperty("backoffMillis", manifest.restart().backoff().toMillis());
        restart.addProperty("mostMillis", manifest.restart().most().toMillis());
        restart.addProperty("budget", manifest.restart().budget());
        restart.addProperty("windowMillis", manifest.restart().window().toMillis());
        restart.addProperty("recycle", manifest.restart().recycle());
        json.add("restart", restart);
        json.addProperty("keepDetached", manifest.keepsDetached());
        JsonObject memory = new JsonObject();
        memory.addProperty("growth", manifest.memory().growthPercent());
        manifest.memory().capBytes().ifPresent(cap -> memory.addProperty("capBytes", cap));
        manifest.memoryLimit().ifPresent(limit -> memory.addProperty("limitBytes", limit));
        memory.addProperty("restarts", manifest.memory().restarts());
        memory.addProperty("early", manifest.replacesEarly());
        json.add("memory", memory);
        json.addProperty("overlap", OverlapCheck.obstacle(manifest).isEmpty());
        JsonObject routes = new JsonObject();
        manifest.routes().forEach(route -> routes.add(route.name(), json(route)));
        json.add("routes", routes);
        return json;
    }

    private static JsonObject json(Listing listing) {
        JsonObject json = new JsonObject();
        json.addProperty("namespace", listing.namespace());
        json.addProperty("service", listing.service());
        json.addProperty("id", listing.id());
        json.addProperty("zone", listing.zone());
        json.addProperty("version", listing.version());
        json.addProperty("weight", listing.weight());
        json.add("metadata", JSON.toJsonTree(new TreeMap<>(listing.metadata())));
        JsonObject endpoints = new JsonObject();
        for (Address address : listing.endpoints()) {
            JsonObject endpoint = new JsonObject();
            endpoint.addProperty("protocol", address.protocol());
            endpoint.addProperty("host", address.host());
            endpoint.addProperty("port", port(address));
            endpoints.add(address.name(), endpoint);
        }
        json.add("endpoints", endpoints);
        return json;
    }

    private static JsonObject json(Probe probe) {
        JsonObject json = new JsonObject();
        json.add(
                kind(probe.target()),
                JSON.toJsonTree(probe.target() instanceof Target.Exec exec ? exec.argv() : text(probe.target())));
        if (probe.target() instanceof Target.Http http
                && !http.headers().names().isEmpty()) {
            json.add("headerNames", JSON.toJsonTree(http.headers().names()));
        }
        json.addProperty("everyMillis", probe.every().toMillis());
        json.addProperty("timeoutMillis", probe.timeout().toMillis());
        json.addProperty("failures", probe.failures() + " of " + probe.of());
        return json;
    }

    private static JsonObject json(Route route) {
        JsonObject json = new JsonObject();
        json.addProperty("namespace", route.namespace());
        json.addProperty("service", route.service());
        json.addProperty("endpoint", route.endpoint());
        json.addProperty("file", route.file().toString());
        route.template().ifPresent(template -> json.addProperty("template", template.toString()));
        return json;
    }

    private static String port(Address address) {
        return address.port().isPresent() ? Integer.toString(address.port().getAsInt()) : "auto";
    }

    private static String kind(Target target) {
        return target.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    private static String text(Target target) {
        if (target instanceof Target.Http http) {
            return http.url();
        }
        if (target instanceof Target.Tcp tcp) {
            return tcp.host() + ":" + tcp.port();
        }
        if (target instanceof Target.Grpc grpc) {
            return grpc.host() + ":" + grpc.port() + (grpc.service().isEmpty() ? "" : "/" + grpc.service());
        }
        return String.join(" ", ((Target.Exec) target).argv());
    }
}
