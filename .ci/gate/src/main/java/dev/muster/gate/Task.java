// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.List;
import java.util.Optional;

/**
 * A check that has a command of its own.
 *
 * @param modules a regular expression for the modules whose tests only this command builds and runs
 */
record Task(Level level, Area area, String name, String command, String modules) {
    static final List<Task> ALL = List.of(
            new Task(
                    Level.INTEGRATION,
                    Area.INSTALLATION,
                    "quick-start",
                    "env -u JAVA_HOME ./deploy/quickstart.sh --stop",
                    ""),
            new Task(
                    Level.SYSTEM,
                    Area.CLIENTS,
                    "platforms",
                    "./mvnw -Pplatforms --fail-at-end verify --projects :platform-quarkus-3.33,:spring-eureka-tests,"
                            + ":platform-spring-boot-3.5,:platform-spring-boot-4.0,:platform-spring-boot-4.2,"
                            + ":spring-boot-4.0-tests,:spring-boot-4.2-tests,:spring-jpa-4,:platform-grpc-1.59,"
                            + ":platform-grpc-1.60-last,:muster-shedlock,:muster-spring-integration",
                    "integrations/tests/(eureka-migration|platforms/(?!grpc-1\\.60$).*)"),
            new Task(
                    Level.SYSTEM,
                    Area.TOOLS,
                    "benchmarks",
                    "./mvnw -Pbenchmarks -pl benchmarks/suite test",
                    "benchmarks/.*"),
            new Task(
                    Level.NIGHTLY,
                    Area.TOOLS,
                    "comparison",
                    "benchmarks/compare.sh --smoke --system Muster --system etcd --only 'register, 64 in flight'",
                    ""),
            new Task(Level.NIGHTLY, Area.INSTALLATION, "reproducible", ".ci/compare-builds", ""),
            new Task(Level.NIGHTLY, Area.CONSENSUS, "soak", "deploy/soak.sh --hours 1", ""));

    /** Returns the task that runs the tests of a module, if the ordinary build lacks that module. */
    static Optional<Task> owning(String module) {
        return ALL.stream().filter(task -> module.matches(task.modules)).findFirst();
    }
}
