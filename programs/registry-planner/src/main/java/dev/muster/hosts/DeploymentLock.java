// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Answer;
import java.util.List;

/**
 * The registry lock that prevents concurrent changes of one service. A host holds the lock for the operator's machine,
 * which may lack a certificate for the registry, and releases it when its ssh connection ends.
 */
record DeploymentLock(StepContext context, String service, String host) {
    /** Takes the lock with this name on this host, or ends the command. */
    static DeploymentLock take(StepContext context, String service, String host, String name) {
        Answer answer = context.hosts().ask(host, new HostQuery.TakeLock(name));
        if (!answer.hasFailed()) {
            return new DeploymentLock(context, service, host);
        }
        if (answer.code() == CommandFailure.LOCKED) {
            throw new CommandFailure(
                    CommandFailure.LOCKED,
                    "another command is deploying " + service + ": " + answer.errorText()
                            + ". Run this command again after its end");
        }
        if (answer.code() == CommandFailure.UNAVAILABLE) {
            throw new CommandFailure(
                    CommandFailure.UNAVAILABLE,
                    host + " reaches no serving node for the lock " + name
                            + ", so nothing was changed. Repair the registry;"
                            + " in an emergency, run \"muster keeper rollback " + service
                            + " --force\" on each host, which can fail calls");
        }
        throw context.terminal()
                .refusal(List.of(host + " cannot take the lock " + name + " (exit code " + answer.code() + "): "
                        + answer.errorText()));
    }

    /** Ends the command unless the host confirms that it still has the lock. */
    void require() {
        Answer answer = context.hosts().ask(host, new HostQuery.CheckLock());
        if (answer.hasFailed()) {
            context.terminal().printError(host + ": " + answer.errorText());
            throw new CommandFailure(
                    CommandFailure.INCOMPLETE,
                    "the lock of " + service
                            + " is lost, because its host or the registry does not answer. No further host is changed,"
                            + " so the hosts may have different releases. When the cause is removed, run this command again;"
                            + " to take a deployment back instead, run \"" + rollback(context.arguments()) + "\"");
        }
    }

    private String rollback(Arguments arguments) {
        return "muster rollback " + service + " --hosts " + String.join(",", arguments.hosts());
    }
}
