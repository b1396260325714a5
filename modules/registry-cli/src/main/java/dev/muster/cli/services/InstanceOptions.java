// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
            defaultValue = "up",
            description = "starting, up, draining or down. Default: up")
    private InstanceStatus status = InstanceStatus.UP;

    /** Returns a copy of the instance with the values of the options. */
    ServiceInstance apply(ServiceInstance instance) {
        return instance.endpoints(endpoints)
                .zone(zone)
                .weight(weight)
                .version(version)
                .metadata(metadata)
                .status(status);
    }
}
