// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import com.google.protobuf.Message;
import dev.muster.core.access.AccessControl;
import dev.muster.core.apply.AccessGate;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.ListServicesRequest;
import java.time.Duration;

/**
 * Checks the credentials, the request rate and the permissions of clients that are answered directly from the state of
 * this node, without a gRPC call. The same rules apply to them as to a caller that lists services. Thread-safe.
 */
public final class LocalReadAuthorizer {
    private static final Message REQUEST = ListServicesRequest.getDefaultInstance();

    private final String node;
    private final Authenticator authenticator;
    private final CertificateRule certificates;
    private final RequestRateLimiter rates;
    private final AccessDryRun dryRun;

    public LocalReadAuthorizer(
            String node,
            Authenticator authenticator,
            CertificateRule certificates,
            RequestRateLimiter rates,
            AccessDryRun dryRun) {
        this.node = node;
        this.authenticator = authenticator;
        this.certificates = certificates;
        this.rates = rates;
        this.dryRun = dryRun;
    }

    /**
     * Counts one request against the rate limit, and checks that the client may read at least one service. Returns the
     * principal of the client; empty if it has no credentials.
     *
     * @throws RuntimeException with an error of the registry if a call of this client would be rejected
     */
    public String admit(LocalCaller client, AccessControl access) {
        checkCertificate(client);
        Caller caller = Caller.of(client, node, authenticator);
        String account = caller.account();
        Duration wait = rates.tryAdd(account);
        if (!wait.isZero()) {
            throw new ReplicaException(rates.exceededBy(account, wait));
        }
        caller.checkPermission(access, REQUEST);
        dryRun.check(access, caller, REQUEST);
        return caller.identity();
    }

    /**
     * Returns the principal of a client that was admitted before. Does not count a request.
     *
     * @throws RuntimeException with an error of the registry if the client may not read any service now
     */
    public String identify(LocalCaller client, AccessControl access) {
        String identity = identity(client);
        AccessGate.check(access, identity, REQUEST);
        return identity;
    }

    /**
     * Checks that a client may send a request. Does not count it.
     *
     * @throws RuntimeException with an error of the registry if the credentials are not valid or lack the permission
     */
    public void authorize(LocalCaller client, AccessControl access, Message request) {
        checkCertificate(client);
        Caller.of(client, node, authenticator).checkPermission(access, request);
    }

    /**
     * Returns the principal of a client, whatever it may do.
     *
     * @throws RuntimeException with an error of the registry if the credentials are not valid
     */
    public String identity(LocalCaller client) {
        checkCertificate(client);
        return Caller.of(client, node, authenticator).identity();
    }

    private void checkCertificate(LocalCaller client) {
        if (certificates.rejects(!client.certificate().isEmpty())) {
            throw certificates.rejection();
        }
    }
}
