// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The definition of one unit: how the keeper starts, probes, stops and registers it. Immutable. Contains default values
 * for everything that the file does not set.
 *
 * @param unit the name of the unit, which is the file name without {@code .yaml}, and with {@code -N} for a copy
 * @param kind service or technical
 * @param argv the program and its arguments, executed without a shell. {@code ${port.NAME}} is replaced by a port
 * @param environment variables in addition to the few that every unit gets
 * @param folder the working directory
 * @param release the id under which the history lists this manifest, if the file names one
 * @param launch the user, the environment files and the command {@code before}
 * @param after units that must be ready before the first start of this one
 * @param listing the registration, if the unit is registered
 * @param pidFile the pid file of a program that runs as a daemon
 * @param stop the command that stops the unit; if empty, SIGTERM is used
 * @param reload the command that reloads the unit's configuration, if there is one
 * @param signals the signals that are sent in place of a {@code stop} or {@code reload} command
 * @param check the command that validates the configuration before {@code reload}, if there is one
 * @param ready the readiness probe
 * @param alive the liveness probe
 * @param start the maximum time until the unit is ready
 * @param trial the time for which the new process of a deployment has to stay ready
 * @param drain the time between DRAINING and the stop of the unit
 * @param grace the maximum time between the stop and SIGKILL
 * @param overlap false if two processes must never run at once
 * @param keepsDetached whether processes that have left the session of the unit outlive it
 * @param restart the restart policy
 * @param memory the limits for growing the unit's memory
 * @param routes the route files that the keeper writes for the unit
 * @param source what the manifest was read from
 * @param defaultUser the default user of the keeper that has read it. It is never stored, and {@code launch} already reflects it
 */
public record Manifest(
        String unit,
        Kind kind,
        List<String> argv,
        Map<String, String> environment,
        Path folder,
        Optional<String> release,
        Launch launch,
        List<String> after,
        Optional<Listing> listing,
        Optional<Path> pidFile,
        List<String> stop,
        List<String> reload,
        SignalNames signals,
        List<String> check,
        Optional<Probe> ready,
        Optional<Probe> alive,
        Duration start,
        Duration trial,
        Duration drain,
        Duration grace,
        boolean overlap,
        boolean keepsDetached,
        Restart restart,
        Memory memory,
        List<Route> routes,
        Source source,
        Optional<String> defaultUser) {

    /**
     * What a manifest was read from. The file of a unit stores it with each process.
     *
     * @param host the keeper's host name
     * @param copy the number of the copy, from 1; 0 if the manifest has no key {@code copies}
     */
    public record Source(String host, String text, int copy) {
        /** The same text for a keeper with this host name. */
        public Source on(String name) {
            return new Source(name, text, copy);
        }
    }

    /**
     * How the programs of a unit are started.
     *
     * @param user the user that runs them, by the key or by the keeper's default; empty for the user of the keeper
     * @param environmentFiles the files with further variables; a later one overrides an earlier one
     * @param before the command that has to succeed before the first start of this manifest, if there is one
     */
    public record Launch(Optional<String> user, List<Path> environmentFiles, List<String> before) {}

    /** The signals for {@code stop} and {@code reload}, without the prefix SIG. */
    public record SignalNames(Optional<String> stop, Optional<String> reload) {}

    /** The name of the file without {@code .yaml}, which all copies share. */
    public String name() {
        return source.copy() == 0 ? unit : unit.substring(0, unit.lastIndexOf('-'));
    }

    /**
     * Whether {@code other} has to wait for this unit before it starts. That is so if {@code other} names it in
     * {@code after}, or is a later copy of a manifest with a command {@code before}, because copies run that command
     * one at a time.
     */
    public boolean precedes(Manifest other) {
        return other.after.contains(name())
                || (!other.launch.before().isEmpty()
                        && source.copy() > 0
                        && source.copy() < other.source.copy()
                        && name().equals(other.name()));
    }

    public boolean canReload() {
        return !reload.isEmpty() || signals.reload().isPresent();
    }

    /** The ports that are not automatic. */
    public List<Integer> fixedPorts() {
        return listing.stream()
                .flatMap(each -> each.endpoints().stream())
                .flatMap(address -> address.port().stream().boxed())
                .toList();
    }

    /** Whether the keeper starts the program. Otherwise {@code argv} is empty, and {@code listing} and {@code ready} are present. */
    public boolean hasProcess() {
        return !argv.isEmpty();
    }

    /** Whether the unit runs {@code muster server}, directly or behind a program such as {@code nice}. */
    public boolean isRegistryNode() {
        int program = argv.indexOf("server") - 1;
        return program >= 0 && ("/" + argv.get(program)).endsWith("/muster");
    }

    /**
     * Whether a nearly full heap starts a replacement. Never for a node of the registry, which bounds its own memory.
     */
    public boolean replacesEarly() {
        return !isRegistryNode()
                && memory.restarts() > 0
                && memory.early().orElseGet(() -> OverlapCheck.obstacle(this).isEmpty());
    }

    /**
     * The effective memory limit. A node of the registry has none, because all nodes would reach it at the same time.
     */
    public Optional<Long> memoryLimit() {
        return memory.limitBytes().filter(limit -> !isRegistryNode());
    }

    /**
     * The registration of a unit.
     *
     * @param namespace the namespace; empty means the keeper's default
     * @param service the name of the service
     * @param id the id of the instance, unique within the service
     * @param zone the zone; empty if not set
     * @param version the version; empty if not set
     * @param weight the relative share of the load
     * @param metadata arbitrary key-value pairs
     * @param endpoints 1 to 16 endpoints
     */
    public record Listing(
            String namespace,
            String service,
            String id,
            String zone,
            String version,
            int weight,
            Map<String, String> metadata,
            List<Address> endpoints) {}

    /**
     * An endpoint of a unit.
     *
     * @param name the name, unique within the unit
     * @param protocol the protocol
     * @param host the host that clients connect to
     * @param port a fixed port; empty if the keeper allocates one from its range
     */
    public record Address(String name, String protocol, String host, OptionalInt port) {
        /**
         * A placeholder host for the address at which other hosts reach this one. It is resolved at each registration.
         */
        public static final String OWN_ADDRESS = "${address}";
    }

    /**
     * A periodic health check.
     *
     * @param target what to check
     * @param every the interval
     * @param timeout the time after which a check has failed
     * @param failures the number of failures among the last {@code of} checks that mark the unit as failed
     * @param of the number of recent checks that count
     */
    public record Probe(Target target, Duration every, Duration timeout, int failures, int of) {}

    /** The target of a health check. Its texts may contain {@code ${port.NAME}}. */
    public sealed interface Target {
        /** A placeholder host for the local address on which a process listens on the port. */
        String ANY_ADDRESS = "*";

        /** Succeeds if a TCP connection is accepted. */
        record Tcp(String host, String port) implements Target {}

        /** Succeeds if a GET request returns status 2xx or 3xx. */
        record Http(String url, ProbeHeaders headers) implements Target {
            public Http(String url) {
                this(url, ProbeHeaders.NONE);
            }
        }

        /** Succeeds if the standard health service reports SERVING. An empty service name means the whole server. */
        record Grpc(String host, String port, String service) implements Target {}

        /** Succeeds if the program exits with 0. */
        record Exec(List<String> argv) implements Target {}
    }

    /**
     * The restart policy: the first restart is immediate, the next ones follow after an exponential backoff.
     *
     * @param backoff the initial backoff
     * @param most the maximum backoff
     * @param budget the number of restarts within the window after which the unit is given up
     * @param window the time window in which restarts count
     * @param recycle whether exit code 0 is a planned exit, after which the next process starts at once
     */
    public record Restart(Duration backoff, Duration most, int budget, Duration window, boolean recycle) {}

    /**
     * The limits for growing a unit's memory after memory errors.
     *
     * @param growthPercent the growth for each replacement
     * @param capBytes the maximum size, if there is one
     * @param restarts the maximum number of replacements for each kind of error
     * @param early whether a nearly full heap starts a replacement; empty if the file does not say
     * @param limitBytes the resident memory above which the unit is replaced, if there is such a limit
     */
    public record Memory(
            int growthPercent,
            Optional<Long> capBytes,
            int restarts,
            Optional<Boolean> early,
            Optional<Long> limitBytes) {}

    /**
     * A file with the instances of a service, which the keeper updates for a proxy.
     *
     * @param name the name, unique within the unit
     * @param namespace the namespace; empty means the keeper's default
     * @param service the service that the route leads to
     * @param endpoint the endpoint of each instance; empty means the first one
     * @param file the file that the proxy reads
     * @param template the template of the file; if empty, the file contains an nginx upstream
     */
    public record Route(
            String name, String namespace, String service, String endpoint, Path file, Optional<Path> template) {}
}
