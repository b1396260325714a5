// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;

/** A step before or after the deployment, rollback or removal of a service, such as taking its lock. */
public sealed interface ReleaseStep extends Change {
    /** Takes a lock, and holds it until the command ends. */
    record Lock(String name) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "take the lock " + name;
        }
    }

    record AdmitService(Admission admission) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "admit the service to the registry, with its keyspaces: " + admission;
        }
    }

    /** Admits a service again that has had these rights before. A failure is only a warning. */
    record ReadmitService(Admission admission) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "admit the service again, if the registry has lost its rights: " + admission;
        }
    }

    /** Creates an empty file in the directory of certificates. */
    record CreateNote(String file) implements ReleaseStep {}

    /** Deletes files in the directory of certificates, in this order. */
    record DeleteLocalFiles(List<String> files) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "delete " + String.join(" ", files) + " from the directory of certificates";
        }
    }

    /** Ends the command unless the operator agrees that the data of the service on these hosts is deleted. */
    record ConfirmDeletion(String directory) implements ReleaseStep {}

    record PrepareService(String user) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "create the user " + user + " unless it exists, and write its variables, on " + hosts;
        }
    }

    record InstallServiceCertificate(String service) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "install the certificate of " + service + " on " + hosts;
        }
    }

    /** Records in the TLS directory that the step's hosts have the service's certificate. */
    record NoteServiceHosts() implements ReleaseStep {}

    /**
     * Records the admitted keyspaces on the hosts, so that a later deployment that names only these keyspaces does not
     * need the operator's certificate.
     */
    record NoteKeyspaces(List<String> keyspaces) implements ReleaseStep {}

    record CopyRelease(String release, String checksum) implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "copy the release to " + hosts + ", and verify it";
        }
    }

    record CheckManifest() implements ReleaseStep {
        @Override
        public String describe(String hosts) {
            return "validate the manifest on " + hosts;
        }
    }

    /**
     * Deletes a host's record of the running command and its surplus releases, and records which releases it shares
     * with other hosts.
     */
    record FinishRelease(List<String> surplus, List<String> shared) implements ReleaseStep {}
}
