// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.host.control.Attribution;
import dev.muster.hosts.local.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** A request that changes one deployed service, and nothing else. */
public sealed interface ServiceChange extends HostRequest {
    record PrepareService(String service, String user) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).prepare(user);
        }
    }

    record InstallServiceCertificate(String service, PemFiles files) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).installCertificate(files);
        }
    }

    record NoteKeyspaces(String service, List<String> keyspaces) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).noteKeyspaces(keyspaces);
        }
    }

    /** Unpacks a release of the service. The input of the request is an archive of its files. */
    record CopyRelease(String service, String release, String checksum) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().copy(release, checksum, context.input());
        }
    }

    /**
     * Deploys a release of the service. If {@code hasSecrets} is set, the input of the request is the text of the
     * secrets.
     */
    record Deploy(String service, String release, String former, String manifest, boolean hasSecrets, Attribution by)
            implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            Optional<String> secrets = hasSecrets
                    ? Optional.of(new String(context.input().readAllBytes(), StandardCharsets.UTF_8))
                    : Optional.empty();
            context.host().service(service).releases().deploy(release, former, manifest, secrets, by);
        }
    }

    record RollBack(String service, String release, String former, Attribution by) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().rollBack(release, former, by);
        }
    }

    record ReturnTo(String service, String release, boolean discardsSecrets, Attribution by) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().returnTo(release, discardsSecrets, by);
        }
    }

    record FinishRelease(String service, List<String> surplus, List<String> shared) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).releases().finish(surplus, shared);
        }
    }

    record RestartService(String service, Attribution by) implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).unit().restart(by);
        }
    }

    record RemoveService(String service, String user, boolean deletesHome, boolean hasConsent, Attribution by)
            implements ServiceChange {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().service(service).remove(user, deletesHome, hasConsent, by);
        }
    }
}
