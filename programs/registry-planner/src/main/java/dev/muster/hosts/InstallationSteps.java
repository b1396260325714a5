// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Call;
import java.io.IOException;
import java.util.List;

/** Installs the release on hosts. */
record InstallationSteps(StepContext context, boolean createsCaches) {
    /**
     * Installs the release on the targets. Its files are sent only to the hosts in {@code needy}, which lack them.
     * {@code forOneUser} tells whether the user that runs services also becomes the owner of the data directories.
     */
    void install(List<String> targets, List<String> needy, boolean forOneUser) throws IOException {
        Call.Input files =
                needy.isEmpty() ? Call.Input.NONE : context.distribution().files(context.tls())::writeArchive;
        HostAnswers answers = context.hosts()
                .together(
                        targets,
                        host -> new Call(
                                new HostChange.Install(forOneUser), needy.contains(host) ? files : Call.Input.NONE));
        context.terminal().refuse(answers.problems(context.distribution().release() + " cannot be installed"));
        answers.report().forEach(context.terminal()::printError);
        if (createsCaches) {
            createCaches(targets);
        }
    }

    /**
     * Creates the AOT cache on each target that lacks one. A failure is only a warning, because everything works
     * without the cache.
     */
    private void createCaches(List<String> targets) {
        List<String> lacking =
                context.hosts().together(targets, new HostQuery.FindAotCache()).failed();
        if (lacking.isEmpty()) {
            return;
        }
        context.terminal()
                .say("creating the AOT cache for faster starts on " + String.join(" ", lacking)
                        + "; this takes about a minute");
        HostAnswers answers = context.hosts().together(lacking, new HostChange.CreateAotCache());
        for (String host : answers.failed()) {
            String reason = answers.of(host).errorText();
            context.terminal()
                    .say(host + ": continues without an AOT cache: " + reason.substring(reason.lastIndexOf('\n') + 1));
        }
    }
}
