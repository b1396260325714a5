// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;

/** Changes the members of the cluster or the access to it, with the key of the operator. */
public sealed interface AccessStep extends Change {
    /** Changes the members of the cluster. {@code words} are the arguments of {@code muster members}. */
    record ChangeMembers(List<String> words) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "change the members: " + String.join(" ", words);
        }
    }

    /** Admits the certificate that all keepers of a cluster with one user share. */
    record AdmitKeepers() implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "give the keepers their role unless they have it";
        }
    }

    /** Gives certificates access. Each principal has the form {@code NAME=ROLE}. */
    record Admit(List<String> principals) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "give access to these certificates unless they have it: " + String.join(" ", principals);
        }
    }

    record Dismiss(List<String> names) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "end the access of " + String.join(" ", names);
        }
    }

    record ForgetHosts(List<String> hostnames) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "forget the units and backups of " + String.join(" ", hostnames);
        }
    }

    /** Like {@link ForgetHosts}, for one host whose host name is unknown. {@code aliases} are other names or addresses of it. */
    record ForgetHostAt(List<String> aliases) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "forget the units of the host at " + String.join(" ", aliases);
        }
    }

    record RetireKeeper() implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "revoke the shared certificate of the keepers unless a host uses it";
        }
    }

    /** Revokes the tokens that services could read. The hosts of the step have the tokens, and {@code nodeHost} revokes them. */
    record RevokeTokens(String nodeHost) implements AccessStep {
        @Override
        public String describe(String hosts) {
            return "revoke the tokens that services could read on " + hosts;
        }
    }
}
