// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRole;
import dev.muster.client.ExpectedDenial;
import dev.muster.client.ExpiringCredentials;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Knows the expiring credentials that a test adds, and no access rules. */
public final class FakeAccess implements AccessAdmin {
    public final List<ExpiringCredentials.Entry> expiring = new ArrayList<>();

    @Override
    public ExpiringCredentials expiring() {
        return new ExpiringCredentials(expiring, 0, false, Map.of());
    }

    @Override
    public AccessList list() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<ExpectedDenial> expectedDenials() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setRole(AccessRole role) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void deleteRole(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setPrincipal(String name, List<String> roles) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void deletePrincipal(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String createToken(String principal, String id, Optional<Instant> expires) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addCertificate(String principal, String commonName) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void revokeCredential(String principal, String id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> revokeToken(String token) {
        throw new UnsupportedOperationException();
    }
}
