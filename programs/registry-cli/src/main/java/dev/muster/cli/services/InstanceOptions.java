// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.sync.reconcile.InstanceValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a new instance. Filled by picocli. */
final class InstanceOptions {
    @Option(
            names = "--endpoint",
            required = true,
            paramLabel = "[NAME=]PROTOCOL://HOST:PORT",
            description = "An address for clients of the instance. Can be repeated, up to 16 times. The name "
                    + "defaults to the protocol.")
    private List<Endpoint> endpoints = new ArrayList<>();

    @Option(names = "--zone", paramLabel = "ZONE", defaultValue = "", description = "The zone of the instance.")
    private String zone = "";

    @Option(
            names = "--weight",
            paramLabel = "NUMBER",
            defaultValue = "" + ServiceInstance.DEFAULT_WEIGHT,
            description = "The relative share of the load, 1 to 65535. Default: " + ServiceInstance.DEFAULT_WEIGHT)
    private int weight = ServiceInstance.DEFAULT_WEIGHT;

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "The version of the instance.")
    private String version = "";

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "A metadata entry for clients of the instance. Can be repeated, up to 64 times.")
    private Map<String, String> metadata = new TreeMap<>();

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "starting, up, draining or down. Default: up, and starting with --check")
    private @Nullable InstanceStatus status;

    @Option(
            names = "--check",
            paramLabel = "KEY=VALUE",
            description = "A health check that checkers run: tcp=NAME, http=NAME[:/PATH] or grpc=NAME[:SERVICE], with "
                    + "the name of an endpoint. Repeat it for further keys, such as every=5s.")
    private Map<String, String> check = new TreeMap<>();

    boolean hasCheck() {
        return !check.isEmpty();
    }

    /** Returns a copy of the instance with the values of the options. */
    ServiceInstance apply(ServiceInstance instance) {
        ServiceInstance result = instance.endpoints(endpoints)
                .zone(zone)
                .weight(weight)
                .version(version)
                .metadata(metadata);
        if (hasCheck()) {
            result = result.metadata(Check.METADATA_KEY, toCheck().toJson()).status(InstanceStatus.STARTING);
            InstanceValidator.require(result);
        }
        return status == null ? result : result.status(status);
    }

    private Check toCheck() {
        Map<String, String> fields = new TreeMap<>(check);
        splitShortForm(fields, "http", "path");
        splitShortForm(fields, "grpc", "service");
        try {
            return Check.of(fields)
                    .requireEndpoint(endpoints.stream().map(Endpoint::name).toList());
        } catch (InvalidCheckException e) {
            throw new CliException(ExitCode.INVALID, (e.key().isEmpty() ? "--" : "--check ") + e.getMessage(), e);
        }
    }

    /**
     * Splits the short form of a check option, such as {@code http=NAME:/PATH}, into {@code http=NAME} and {@code path=/PATH}. A URL
     * is not split, so that validation rejects it.
     */
    private static void splitShortForm(Map<String, String> fields, String kind, String detail) {
        String[] parts = fields.getOrDefault(kind, "").split(":", 2);
        if (parts.length == 2 && !parts[1].startsWith("//") && fields.putIfAbsent(detail, parts[1]) == null) {
            fields.put(kind, parts[0]);
        }
    }
}
