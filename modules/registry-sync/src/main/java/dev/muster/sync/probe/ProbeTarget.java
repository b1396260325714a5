// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.client.Endpoint;
import dev.muster.config.check.Check;

/** What a probe asks, and whom. Immutable. */
public record ProbeTarget(Check check, Endpoint endpoint) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    boolean usesTls() {
        return check.usesTls(endpoint.protocol());
    }

    boolean isPostgres() {
        return endpoint.protocol().equals("postgres") || endpoint.protocol().equals("postgresql");
    }

    /** The host and the port as a request names them. */
    String authority() {
        String address = endpoint.address();
        return endpoint.port() == (usesTls() ? HTTPS_PORT : HTTP_PORT)
                ? address.substring(0, address.lastIndexOf(':'))
                : address;
    }
}
