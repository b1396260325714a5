// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.server.config.ServerConfig;
import dev.muster.server.http.HttpPorts;
import dev.muster.server.metrics.Probes;
import dev.muster.server.storage.DiskSpace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a node until its disk has room. Meanwhile the monitoring port answers probes, so that no supervisor
 * restarts the node while an operator makes room.
 */
final class DiskSpaceWait implements Probes {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWait.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int CHECKS_BETWEEN_WARNINGS = 60;

    private final DiskSpace space;
    private volatile DiskSpace.Measurement last;

    private DiskSpaceWait(DiskSpace space) {
        this.space = space;
        this.last = space.measure();
    }

    /** Blocks until the node can start. The monitoring port is closed again then. */
    static void await(ServerConfig config, DiskSpace space) throws InterruptedException {
        DiskSpaceWait wait = new DiskSpaceWait(space);
        if (!wait.last.sufficesToStart()) {
            HttpPorts ports = HttpPorts.openProbes(config, wait);
            try (ports) {
                wait.poll();
            }
        }
    }

    private void poll() throws InterruptedException {
        for (int checks = 0; !last.sufficesToStart(); checks++) {
            if (checks % CHECKS_BETWEEN_WARNINGS == 0) {
                LOG.warn(reason());
            }
            TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL.toMillis());
            last = space.measure();
        }
    }

    private String reason() {
        return last + "; the node waits and starts as soon as half of disk.reserve is free";
    }

    @Override
    public List<Check> live() {
        return List.of(new Check("process", true, "the node answers"));
    }

    @Override
    public List<Check> ready() {
        return List.of(new Check("disk", false, reason()));
    }
}
