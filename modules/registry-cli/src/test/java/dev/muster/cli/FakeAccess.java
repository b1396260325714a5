// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRole;
import dev.muster.client.ExpectedDenial;
import dev.muster.client.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Principals in memory. All tokens are the same. */
public final class FakeAccess implements AccessAdmin {
    public static final String TOKEN = "a-token";

    public boolean open;
    public final List<AccessRole> roles = new ArrayList<>();
    public final List<Principal> principals = new ArrayList<>();
    /** The principals for which a token was created. */
    public final List<String> tokens = new ArrayList<>();

    @Override
    public AccessList list() {
        return new AccessList(open, roles, principals);
    }

    @Override
    public void setPrincipal(String name, List<String> roles) {
        principals.removeIf(principal -> principal.name().equals(name));
        principals.add(new Principal(name, roles, List.of()));
    }

    @Override
    public String createToken(String principal, String id, Optional<Instant> expires) {
        tokens.add(principal);
        return TOKEN;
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
    public void deletePrincipal(String name) {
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
}
