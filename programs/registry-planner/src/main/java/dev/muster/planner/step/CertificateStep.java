// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;

/** A step that changes the operator's TLS directory, or installs certificates on hosts. */
public sealed interface CertificateStep extends Change {
    record CreateAuthority(List<String> nodes) implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "create a certificate authority, with certificates for the operator, the keepers and "
                    + String.join(" ", nodes);
        }
    }

    /** Recreates a lost TLS directory with a new CA. It also trusts the CAs that the nodes trust. */
    record ReplaceFolder(String nodes, List<String> formerAuthorities) implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "create the lost folder anew, with another certificate authority";
        }
    }

    record DiscardCertificate(String owner) implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "delete the certificate of " + owner + " from the folder, because its host has left";
        }
    }

    record Issue(List<String> owners) implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "issue certificates for " + String.join(" ", owners);
        }
    }

    record Renew() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "replace all certificates in the folder";
        }
    }

    record AddAuthority() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "create another certificate authority unless that is done, and issue all certificates in the folder again";
        }
    }

    record DropAuthority() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "remove the old authority from ca.pem in the folder";
        }
    }

    record ForgetAuthority() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "delete ca.pem.old from the folder";
        }
    }

    record InstallCertificates() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "install the certificates of the authority, the node and the keeper on " + hosts;
        }
    }

    record InstallClientCertificates() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "install the certificates of the authority, the keeper and the backups on " + hosts;
        }
    }

    record InstallAuthorities() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "install ca.pem on " + hosts;
        }
    }

    record AwaitCertificates() implements CertificateStep {
        @Override
        public String describe(String hosts) {
            return "wait until the nodes have read the new files";
        }
    }
}
