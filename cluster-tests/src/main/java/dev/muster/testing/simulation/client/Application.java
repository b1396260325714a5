// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.ClientOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** An application on a machine of its own. Each start is a new process, for which the seed chooses the options. Not thread-safe. */
public final class Application {
    /** With the shortest one, outcomes are often unknown. */
    private static final List<Duration> REQUEST_TIMEOUTS =
            List.of(Duration.ofMillis(500), Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ofSeconds(60));

    private static final Duration SESSION_TTL = Duration.ofSeconds(10);

    private final Stage stage;
    private final String name;
    private final String neighbour;
    private final List<String> endpoints;
    private int starts;
    private int disturbances;
    private ClientProcess process;

    /** Starts the application. It follows the service of its neighbour. */
    Application(Stage stage, String name, String neighbour, List<String> endpoints) {
        this.stage = stage;
        this.name = name;
        this.neighbour = neighbour;
        this.endpoints = endpoints;
        this.process = newProcess();
    }

    /** The name of its machine, by which the network knows it. */
    public String name() {
        return name;
    }

    /** Returns whether the current process has received a list or a number from the newest cluster. */
    public boolean hasSeenNewestEpoch() {
        return process.newestSightedEpoch() == stage.truth.newestEpoch();
    }

    /** Stops the process, as SIGSTOP does. */
    public void pause() {
        process.pause();
    }

    /** Lets a paused process go on. */
    public void resume() {
        process.resume();
    }

    /** Makes about one of this many allocations of the current process's client fail, until the returned action is run. */
    public Runnable fillHeap(int oneOf) {
        process.fillHeap(oneOf);
        return process::freeHeap;
    }

    public void kill() {
        stage.observations.kills.putIfAbsent(process.name(), process.now());
        process.kill();
    }

    /** Starts a new process. Kills the last one if it still runs. */
    public void restart() {
        kill();
        process = newProcess();
    }

    /**
     * Records that a fault keeps this application from the working majority, until the returned action is run. No progress is expected
     * of it meanwhile. Disturbances may overlap.
     */
    public Runnable disturb() {
        process.setDisturbed(++disturbances > 0);
        return () -> process.setDisturbed(--disturbances > 0);
    }

    static ClientOptions options(
            String clientName, List<String> endpoints, Duration requestTimeout, boolean discovery) {
        return new ClientOptions(
                endpoints, clientName, "default", SESSION_TTL, requestTimeout, Optional.empty(), discovery);
    }

    private ClientProcess newProcess() {
        RandomGenerator random = stage.scheduler.random();
        List<String> rotated = new ArrayList<>(endpoints);
        Collections.rotate(rotated, random.nextInt(rotated.size()));
        Duration timeout = REQUEST_TIMEOUTS.get(random.nextInt(REQUEST_TIMEOUTS.size()));
        // Behind a load balancer, most clients reach no other address.
        boolean discovery = random.nextInt(4) < (endpoints.size() == 1 ? 1 : 3);
        ClientProcess started =
                new ClientProcess(stage, name, options(name + "-" + ++starts, rotated, timeout, discovery));
        started.setDisturbed(disturbances > 0);
        started.trace("starts with " + rotated + ", a request timeout of " + timeout.toMillis() + " ms"
                + (started.options.discovery() ? "" : ", no discovery"));
        startActivities(started);
        return started;
    }

    private void startActivities(ClientProcess started) {
        new Writer(started).start();
        new NumberTaker(started).start();
        Registrant.start(started, name);
        Viewer.start(started, Writer.SERVICE, started.chance(40) ? 10 : 0);
        Viewer.start(started, neighbour, 0);
        Contender contender = new Contender(started);
        contender.compete();
        contender.runJobs();
        boolean slow = started.chance(50);
        Candidacy.start(started, "scheduler", slow);
        if (started.chance(60)) {
            Candidacy.start(started, "cleaner", slow);
        }
        if (started.chance(25)) {
            started.beginAfter(started.seconds(5, 60), () -> started.close(started.seconds(1, 5), this::restart));
        }
    }
}
