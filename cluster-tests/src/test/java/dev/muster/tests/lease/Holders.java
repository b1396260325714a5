// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import dev.muster.support.Child;
import dev.muster.testing.DefaultService;
import dev.muster.testing.HoldLock;
import dev.muster.testing.HoldRegistration;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts client processes that hold a registration or a lock. They end with the test. Stateless. */
final class Holders {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private Holders() {}

    /** Returns a process that has registered the instance {@code a} of this service. */
    static Child ofRegistration(TestCluster cluster, String name, String service, Duration ttl) {
        List<String> arguments = List.of(endpoints(cluster), service, "a", Long.toString(ttl.toMillis()));
        return start(cluster, name, HoldRegistration.class, arguments, "STATE REGISTERED");
    }

    /** Returns a process with default settings that has registered this instance through this endpoint. */
    static Child withDefaults(TestCluster cluster, String endpoint, String service, String id) {
        List<String> arguments = new ArrayList<>(List.of(endpoint, service, id));
        cluster.tls()
                .ifPresent(tls -> Stream.of(
                                tls.authorities(),
                                tls.certificate().orElseThrow(),
                                tls.key().orElseThrow())
                        .forEach(file -> arguments.add(file.toString())));
        return start(cluster, service + "-" + id, DefaultService.class, arguments, "REGISTERED");
    }

    /** Returns a process that holds this lock. */
    static Child ofLock(TestCluster cluster, String lock, Duration ttl) {
        List<String> arguments = List.of(endpoints(cluster), lock, Long.toString(ttl.toMillis()));
        return start(cluster, "lock-" + lock, HoldLock.class, arguments, "HELD");
    }

    private static Child start(
            TestCluster cluster, String name, Class<?> program, List<String> arguments, String readyText) {
        Child process = Release.startCurrent(cluster.folder(), name, program.getName(), arguments);
        cluster.closedWithCluster(() -> {
            if (process.isAlive()) {
                process.kill();
            }
        });
        process.awaitOutput(readyText, START_TIMEOUT);
        return process;
    }

    private static String endpoints(TestCluster cluster) {
        return String.join(",", cluster.endpoints());
    }
}
