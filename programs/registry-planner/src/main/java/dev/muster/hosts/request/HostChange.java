// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.hosts.local.NodeFiles;
import dev.muster.hosts.local.PemFiles;
import java.io.IOException;
import java.util.List;

/** A request that changes the installation, the node or the keeper of a host. Each one can be repeated. */
public sealed interface HostChange extends HostRequest {
    /**
     * Installs the release. The input of the request is an archive of the release, unless the host already has that
     * release.
     */
    record Install(boolean forOneUser) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().installation().install(context.input(), forOneUser);
        }
    }

    record CreateAotCache() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().installation().createAotCache();
        }
    }

    record InstallCertificates(PemFiles files) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().certificates().install(files);
        }
    }

    record MarkUnfinished(String mark) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().notes().markUnfinished(mark);
        }
    }

    record MarkFinished() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().notes().markFinished();
        }
    }

    record WriteInventory(List<String> hosts) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().notes().writeInventory(hosts);
        }
    }

    /** Restores a backup into the node's data directory. The input of the request is the backup. */
    record RestoreBackup(String mark) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().nodeData().restore(mark, context.input());
        }
    }

    record Configure(NodeFiles.Plan plan) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().nodeFiles().configure(plan);
        }
    }

    record ForbidBootstrap() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().nodeFiles().setBootstrap(false);
        }
    }

    record AllowBootstrap() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().allowBootstrap();
        }
    }

    record Start() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().start();
        }
    }

    record Restart(NodeFiles.Plan plan, boolean sparesListening) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().restart(plan, sparesListening);
        }
    }

    record RestartNode() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().restart();
        }
    }

    record Stop() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().stop();
        }
    }

    record Separate(PemFiles certificates) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().separation().separate(certificates);
        }
    }

    record ForgetExposedTokens() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().exposedTokens().forget();
        }
    }

    record KeepServices(String endpoints, boolean restarts) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().keeper().keepServices(endpoints, restarts);
        }
    }

    record ShutDown() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().keeper().shutDown();
        }
    }

    record ScheduleBackups(long seconds) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().backups().schedule(seconds);
        }
    }

    record RestartBackups() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().backups().restart();
        }
    }

    record InstallNotifier(String url) implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().notifier().install(url);
        }

        /** Omits the URL, which is a secret. */
        @Override
        public String toString() {
            return "InstallNotifier";
        }
    }

    record RestartNotifier() implements HostChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().notifier().restart();
        }
    }
}
