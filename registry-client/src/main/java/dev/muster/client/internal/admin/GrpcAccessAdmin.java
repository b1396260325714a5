// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import com.google.protobuf.ByteString;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.Credential;
import dev.muster.client.ExpectedDenial;
import dev.muster.client.ExpiringCredentials;
import dev.muster.client.Member;
import dev.muster.client.MusterException;
import dev.muster.client.Permission;
import dev.muster.client.Principal;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.ListAccessRequest;
import dev.muster.v1.ListAccessResponse;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.UnansweredNode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Administration of access by unary calls. Thread-safe. */
public final class GrpcAccessAdmin implements AccessAdmin {
    private static final int TOKEN_BYTES = 32;
    /** The prefix of all tokens, by which secret scanners can recognize them. */
    private static final String TOKEN_PREFIX = "muster_";

    private static final String PERMISSION_PREFIX = "PERMISSION_";

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;
    private final Supplier<List<Member>> members;
    private final SecureRandom random = new SecureRandom();

    public GrpcAccessAdmin(ApplicationCalls calls, BlockingCalls blocking, Supplier<List<Member>> members) {
        this.calls = calls;
        this.blocking = blocking;
        this.members = members;
    }

    @Override
    public AccessList list() {
        ListAccessResponse list =
                blocking.awaitRead(calls.read(AccessGrpc.getListMethod(), ListAccessRequest.getDefaultInstance()));
        return new AccessList(
                list.getOpen(),
                list.getRolesList().stream().map(GrpcAccessAdmin::role).toList(),
                list.getPrincipalsList().stream()
                        .map(GrpcAccessAdmin::principal)
                        .toList());
    }

    @Override
    public List<ExpectedDenial> expectedDenials() {
        return members.get().stream()
                .map(member -> blocking.awaitRead(calls.readNode(
                        member.address(), AccessGrpc.getListMethod(), ListAccessRequest.getDefaultInstance())))
                .flatMap(list -> list.getExpectedDenialsList().stream())
                .map(denial -> new ExpectedDenial(
                        denial.getCaller(),
                        denial.getReason(),
                        denial.getCount(),
                        Instant.ofEpochMilli(denial.getLastMillis())))
                .toList();
    }

    @Override
    public ExpiringCredentials expiring() {
        ListExpiringResponse list = blocking.awaitRead(
                calls.read(AccessGrpc.getListExpiringMethod(), ListExpiringRequest.getDefaultInstance()));
        return new ExpiringCredentials(
                list.getCredentialsList().stream()
                        .map(each -> new ExpiringCredentials.Entry(
                                each.getName(),
                                each.getKind(),
                                each.getId(),
                                Instant.ofEpochMilli(each.getExpiresMillis()),
                                each.getAddress(),
                                Instant.ofEpochMilli(each.getLastUsedMillis()),
                                each.getShortLived()))
                        .toList(),
                list.getOmitted(),
                list.getHidden(),
                list.getUnansweredList().stream()
                        .collect(Collectors.toMap(
                                UnansweredNode::getNode, UnansweredNode::getProblem, (one, other) -> one)));
    }

    @Override
    public void setRole(AccessRole role) {
        dev.muster.v1.AccessRole.Builder request =
                dev.muster.v1.AccessRole.newBuilder().setName(role.name());
        for (AccessRule rule : role.rules()) {
            dev.muster.v1.AccessRule.Builder added =
                    request.addRulesBuilder().setNamespace(rule.namespace()).setName(rule.name());
            rule.permissions().stream()
                    .sorted()
                    .map(permission -> dev.muster.v1.Permission.valueOf(PERMISSION_PREFIX + permission.name()))
                    .forEach(added::addPermissions);
        }
        change(ChangeAccessRequest.newBuilder().setSetRole(request));
    }

    @Override
    public void deleteRole(String name) {
        change(ChangeAccessRequest.newBuilder().setDeleteRole(name));
    }

    @Override
    public void setPrincipal(String name, List<String> roles) {
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(
                        dev.muster.v1.Principal.newBuilder().setName(name).addAllRoles(roles)));
    }

    @Override
    public void deletePrincipal(String name) {
        change(ChangeAccessRequest.newBuilder().setDeletePrincipal(name));
    }

    @Override
    public String createToken(String principal, String id, Optional<Instant> expires) {
        byte[] secret = new byte[TOKEN_BYTES];
        random.nextBytes(secret);
        String token = TOKEN_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        addToken(principal, id, sha256(token), expires);
        return token;
    }

    private void addToken(String principal, String id, ByteString hash, Optional<Instant> expires) {
        addCredential(
                principal,
                dev.muster.v1.Credential.newBuilder()
                        .setId(id)
                        .setTokenHash(hash)
                        .setExpiresMillis(expires.map(Instant::toEpochMilli).orElse(0L)));
    }

    @Override
    public void addCertificate(String principal, String commonName) {
        addCredential(
                principal,
                dev.muster.v1.Credential.newBuilder().setId(commonName).setCertificate(commonName));
    }

    private void addCredential(String principal, dev.muster.v1.Credential.Builder credential) {
        change(ChangeAccessRequest.newBuilder()
                .setAddCredential(
                        PrincipalCredential.newBuilder().setPrincipal(principal).setCredential(credential)));
    }

    @Override
    public void revokeCredential(String principal, String id) {
        change(ChangeAccessRequest.newBuilder()
                .setRevokeCredential(PrincipalCredential.newBuilder()
                        .setPrincipal(principal)
                        .setCredential(dev.muster.v1.Credential.newBuilder().setId(id))));
    }

    @Override
    public Optional<String> revokeToken(String token) {
        ByteString hash = sha256(token);
        for (Principal principal : list().principals()) {
            for (Credential credential : principal.credentials()) {
                if (credential.certificate().isEmpty() && hasHash(principal.name(), credential, hash)) {
                    revokeCredential(principal.name(), credential.id());
                    return Optional.of(principal.name());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Tests whether a credential has this hash, by adding it again. The registry does not reveal hashes, but it accepts an
     * identical credential without a change, and refuses a different one with the same id. If somebody has just revoked the
     * credential, this adds the hash under its id, which the caller then revokes.
     */
    private boolean hasHash(String principal, Credential credential, ByteString hash) {
        try {
            addToken(principal, credential.id(), hash, credential.expires());
            return true;
        } catch (MusterException e) {
            if (e.reason() == MusterException.Reason.CONFLICT || e.reason() == MusterException.Reason.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    private void change(ChangeAccessRequest.Builder request) {
        blocking.await(calls.write(AccessGrpc.getChangeMethod(), request.build()));
    }

    private static ByteString sha256(String token) {
        try {
            return ByteString.copyFrom(
                    MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private static AccessRole role(dev.muster.v1.AccessRole role) {
        return new AccessRole(
                role.getName(),
                role.getRulesList().stream()
                        .map(rule -> new AccessRule(
                                permissions(rule.getPermissionsList()), rule.getNamespace(), rule.getName()))
                        .toList());
    }

    /** Ignores permissions of newer releases. */
    private static Set<Permission> permissions(List<dev.muster.v1.Permission> permissions) {
        Set<Permission> known = EnumSet.noneOf(Permission.class);
        for (Permission permission : Permission.values()) {
            if (permissions.contains(dev.muster.v1.Permission.valueOf(PERMISSION_PREFIX + permission.name()))) {
                known.add(permission);
            }
        }
        return known;
    }

    private static Principal principal(dev.muster.v1.Principal principal) {
        return new Principal(
                principal.getName(),
                principal.getRolesList(),
                principal.getCredentialsList().stream()
                        .map(credential -> new Credential(
                                credential.getId(),
                                credential.hasCertificate()
                                        ? Optional.of(credential.getCertificate())
                                        : Optional.empty(),
                                credential.getExpiresMillis() == 0
                                        ? Optional.empty()
                                        : Optional.of(Instant.ofEpochMilli(credential.getExpiresMillis()))))
                        .toList());
    }
}
