// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.hosts.local.Network;
import java.io.IOException;
import java.util.List;

/** A request that leaves nothing behind on the host. */
public sealed interface HostQuery extends HostRequest {
    /**
     * Reports the facts of the host, including the addresses to which it resolves {@code names}, and which of
     * {@code programs} it lacks.
     */
    record Survey(List<String> names, List<String> programs) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().survey().all(names, programs);
        }
    }

    record SurveyKeeper() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().survey().keeper();
        }
    }

    record SurveyService(String service, String user, String release, String checksum) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().survey(user, release, checksum);
        }
    }

    record ListKeyspaces() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().survey().keyspaces();
        }
    }

    /** Prints a line if the host has an inventory file, which means that the cluster may have hosts for services. */
    record FindInventory() implements HostQuery {
        @Override
        public void run(RequestContext context) {
            if (context.host().notes().hasInventory()) {
                context.host().reply().output("inventory");
            }
        }
    }

    record Status() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().status();
        }
    }

    /** Prints {@code muster problems}, and ends with its exit code. */
    record ListProblems() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().problems();
        }
    }

    record ListServing(String endpoints) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().serving(endpoints);
        }
    }

    record ListVersions(String endpoints) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().versions(endpoints);
        }
    }

    record Explain() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().node().explain();
        }
    }

    /** Fails if the host has no AOT cache that its JDK can use. */
    record FindAotCache() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().installation().requireAotCache();
        }
    }

    record CheckUnits() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().separation().check();
        }
    }

    record CheckManifest(String service, String text) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().checkManifest(text);
        }
    }

    record CheckRollback(String service, String release) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().checkRollback(release);
        }
    }

    record ListExposedTokens() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().exposedTokens().print();
        }
    }

    record AwaitKeeper(long seconds) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().keeper().awaitListing(seconds);
        }
    }

    record Reach(List<String> endpoints) implements HostQuery {
        @Override
        public void run(RequestContext context) {
            Network.reach(endpoints, context.host().reply());
        }
    }

    /** Opens these ports until {@link StopListening}. */
    record Listen(List<String> endpoints) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.held().listen(context.host(), endpoints);
        }
    }

    record StopListening() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.held().stopListening();
        }
    }

    /** Takes a lock in the registry. The host holds it until the ssh connection ends. */
    record TakeLock(String name) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.held().lock(context.host(), name);
        }
    }

    record CheckLock() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.held().requireLock();
        }
    }

    /** Prints the log of a service. {@code options} are passed to {@code muster keeper logs}. */
    record ReadLog(String service, List<String> options) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).unit().printLog(options);
        }
    }

    record ListReleases(String service) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).unit().printHistory();
        }
    }

    record ListEndpoints(String service) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).unit().printEndpoints();
        }
    }

    record FindBackup() implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().backups().printNewest();
        }
    }

    record ReadBackup(String name) implements HostQuery {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().backups().printContent(name);
        }
    }
}
