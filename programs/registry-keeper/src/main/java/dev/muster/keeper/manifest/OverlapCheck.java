// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.keeper.manifest.Manifest.Target;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether two processes of a unit can run at once. Each needs its own ports, and probes that reach only it. Stateless. */
public final class OverlapCheck {
    private static final Pattern URL_WITH_OWN_PORT = Pattern.compile("https?://[^/?#]*:\\$\\{");

    private OverlapCheck() {}

    /** Why a process has to stop before its successor starts; empty if both can run at once. */
    public static Optional<String> obstacle(Manifest manifest) {
        if (!manifest.overlap()) {
            return Optional.of("it has overlap: false");
        }
        if (manifest.memory().restarts() == 0) {
            return Optional.of("it has memory.restarts: 0");
        }
        if (manifest.listing().isEmpty()) {
            return Optional.of("it has no automatic port");
        }
        if (!manifest.fixedPorts().isEmpty()) {
            return Optional.of("its ports are fixed");
        }
        if (manifest.pidFile().isPresent()) {
            return Optional.of("it has one pid file");
        }
        List<Manifest.Probe> probes = Stream.concat(manifest.ready().stream(), manifest.alive().stream())
                .toList();
        if (probes.isEmpty()) {
            return Optional.of("it has no probe");
        }
        return probes.stream().allMatch(probe -> usesOwnPort(probe.target()))
                ? Optional.empty()
                : Optional.of("a probe does not use ${port.NAME}");
    }

    /** Why the process of one manifest has to stop before that of another one starts. */
    public static Optional<String> obstacle(Manifest running, Manifest next) {
        return obstacle(next).or(() -> obstacle(running).map(why -> why + " in the manifest of the running process"));
    }

    private static boolean usesOwnPort(Target target) {
        if (target instanceof Target.Http http) {
            return URL_WITH_OWN_PORT.matcher(http.url()).lookingAt();
        }
        if (target instanceof Target.Tcp tcp) {
            return PortPlaceholders.hasPort(tcp.port());
        }
        if (target instanceof Target.Grpc grpc) {
            return PortPlaceholders.hasPort(grpc.port());
        }
        return ((Target.Exec) target).argv().stream().anyMatch(PortPlaceholders::hasPort);
    }
}
