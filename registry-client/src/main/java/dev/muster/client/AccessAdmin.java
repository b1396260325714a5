// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Manages who may use the registry. Requires {@link Permission#OPERATE}.
 *
 * <p>A caller without credentials is the principal {@link #ANONYMOUS}. A cluster is open until this principal exists: every
 * caller may do everything. {@code setPrincipal(ANONYMOUS, List.of())} restricts access to principals with a role.
 *
 * <p>All methods can be repeated after an unknown outcome. Each method fails with a {@link MusterException}. Thread-safe.
 */
public interface AccessAdmin {
    /** The principal of callers without credentials. */
    String ANONYMOUS = "anonymous";

    /** Returns all roles and principals. */
    AccessList list();

    /**
     * Returns which requests of the last day would have been denied if access had been restricted. Asks all members of the cluster. Nodes
     * record such requests only while at least one role or principal is defined.
     *
     * @throws MusterException if a node does not answer
     */
    List<ExpectedDenial> expectedDenials();

    /**
     * Returns the certificates and tokens of clients that expire within 30 days. Without {@link Permission#OPERATE} it returns only
     * their number.
     */
    ExpiringCredentials expiring();

    /** Creates a role or replaces its rules. */
    void setRole(AccessRole role);

    /** Deletes a role. Fails if a principal has it. */
    void deleteRole(String name);

    /**
     * Creates a principal or replaces its roles. Its credentials do not change.
     *
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if nobody could change the cluster afterwards
     */
    void setPrincipal(String name, List<String> roles);

    /** Deletes a principal and its credentials. */
    void deletePrincipal(String name);

    /**
     * Creates a random token and returns it. The registry stores only its hash, so the token cannot be displayed again.
     *
     * @param id the name of the token among the credentials of the principal
     * @param expires when the token becomes invalid; empty for never
     */
    String createToken(String principal, String id, Optional<Instant> expires);

    /** Identifies a principal by the common name in the subject of its client certificate. */
    void addCertificate(String principal, String commonName);

    /** Revokes a token or a certificate. This takes effect at once, also for open connections. */
    void revokeCredential(String principal, String id);

    /**
     * Revokes a token whose principal and id are not known, such as one that has leaked. Takes up to one request for each token
     * of the cluster.
     *
     * @return the principal that the token has identified; empty if the token is unknown or already revoked
     */
    Optional<String> revokeToken(String token);
}
