// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

import dev.muster.config.ValueParsers;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.time.Instant;
import java.util.List;

/** Says what a running deployment is doing. Stateless. */
public final class DeploymentText {
    private DeploymentText() {}

    public static String of(Deployment deployment, List<UnitProcess> processes, Instant now) {
        return switch (deployment.stage()) {
            case PREPARING -> "running the command before";
            case WAITING -> "waiting for the end of a replacement after a memory error";
            case REPLACING -> replacing(deployment, processes, now);
            case RETURNING -> "returning to the former manifest";
            case SUCCEEDED, FAILED -> deployment.text();
        };
    }

    private static String replacing(Deployment deployment, List<UnitProcess> processes, Instant now) {
        UnitProcess last = processes.get(processes.size() - 1);
        String pid = last.id().map(id -> ", pid " + id.pid()).orElse("");
        if (deployment.isTrying(last)) {
            return last.phase() == Phase.READY
                    ? "checking that the new process stays ready and is listed"
                    : "waiting up to " + ValueParsers.text(last.manifest().start()) + " for the new process" + pid;
        }
        if (last.isStillListed()) {
            return last.isStandby() ? "switching the list and the routes" : "announcing the drain";
        }
        if (last.awaitsIdle(now)) {
            return "waiting for the connections of the old process" + pid;
        }
        return switch (last.phase()) {
            case DRAINING -> last.isDrained(now) ? "watching the new process" : "draining the old process" + pid;
            case STOPPING, HUNG -> "stopping the old process" + pid;
            case DOWN, STARTING, READY, UNREADY -> "starting the new process";
        };
    }
}
