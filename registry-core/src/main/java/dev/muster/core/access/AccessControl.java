// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.access;

import com.google.protobuf.ByteString;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.Credential;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The principals of a cluster and what they may do.
 *
 * <p>A caller without credentials is the principal {@link #ANONYMOUS}. While the state does not contain this principal, the
 * cluster is open: every caller may do everything. Every caller has at least the permissions of {@link #ANONYMOUS}.
 * Immutable, thus thread-safe.
 *
 * <p>The presence of this principal is the only thing that enables access control, so an upgraded cluster stays open, and one command
 * restricts or opens all nodes.
 */
public final class AccessControl {
    public static final String ANONYMOUS = "anonymous";

    /**
     * The identity of a caller that has proven access to the data directory of the leader. It may do everything. No principal can have
     * this name.
     */
    public static final String LOCAL_OPERATOR = "local operator";

    /** The name of the role that permits everything, and also the name of a new cluster's first principal, which has that role. */
    private static final String OPERATOR = "operator";

    private static final AccessControl EMPTY =
            new AccessControl(OrderedMap.empty(), OrderedMap.empty(), OrderedMap.empty(), 0, 0);

    private final OrderedMap<String, AccessRole> roles;
    private final OrderedMap<String, Principal> principals;
    private final OrderedMap<String, Identity> identities;
    private final long sum;
    private final long heapBytes;

    /** A credential and the name of its principal. */
    public record Identity(String principal, Credential credential) {
        /** Whether the credential is valid at this time, in milliseconds since 1970. */
        public boolean isValidAt(long millis) {
            return credential.getExpiresMillis() == 0 || millis < credential.getExpiresMillis();
        }
    }

    private AccessControl(
            OrderedMap<String, AccessRole> roles,
            OrderedMap<String, Principal> principals,
            OrderedMap<String, Identity> identities,
            long sum,
            long heapBytes) {
        this.roles = roles;
        this.principals = principals;
        this.identities = identities;
        this.sum = sum;
        this.heapBytes = heapBytes;
    }

    public static AccessControl empty() {
        return EMPTY;
    }

    /** Returns the rules of a new cluster in which only the owner of a certificate may do anything. */
    public static AccessControl restrictedTo(String operatorCertificate) {
        return EMPTY.with(Principal.newBuilder()
                        .setName(OPERATOR)
                        .addRoles(OPERATOR)
                        .addCredentials(Credential.newBuilder().setId(OPERATOR).setCertificate(operatorCertificate))
                        .build())
                .restricted();
    }

    /** Whether there are neither roles nor principals. */
    public boolean isEmpty() {
        return roles.isEmpty() && principals.isEmpty();
    }

    /** Whether every caller may do everything. */
    public boolean isOpen() {
        return !principals.contains(ANONYMOUS);
    }

    /** Returns these rules with access control enabled, by adding the principal {@link #ANONYMOUS} if it is missing. */
    public AccessControl restricted() {
        return isOpen() ? with(Principal.newBuilder().setName(ANONYMOUS).build()) : this;
    }

    /** The stored roles, ordered by name. */
    public Iterable<AccessRole> roles() {
        return roles.values();
    }

    public int roleCount() {
        return roles.size();
    }

    public @Nullable AccessRole role(String name) {
        AccessRole builtIn = BuiltInRoles.get(name);
        return builtIn == null ? roles.get(name) : builtIn;
    }

    /** All principals, ordered by name. */
    public Iterable<Principal> principals() {
        return principals.values();
    }

    public int principalCount() {
        return principals.size();
    }

    public @Nullable Principal principal(String name) {
        return principals.get(name);
    }

    /** Returns the identity with this token hash; null if there is none. */
    public @Nullable Identity identityOfToken(ByteString sha256) {
        return identities.get(tokenKey(sha256));
    }

    /** Returns the identity with this certificate name; null if there is none. */
    public @Nullable Identity identityOfCertificate(String commonName) {
        return identities.get(certificateKey(commonName));
    }

    /**
     * Whether the principal has the permission for the resource.
     *
     * @param principal empty for a caller without credentials
     */
    public boolean allows(String principal, Permission permission, Resource resource) {
        return isOpen()
                || principal.equals(LOCAL_OPERATOR)
                || allows(principals.get(ANONYMOUS), permission, resource)
                || allows(principals.get(principal), permission, resource);
    }

    /**
     * Whether the principal has the permission for at least one resource. The permission for calls between nodes is always granted
     * here, because a node makes such calls before it has a state with roles.
     */
    public boolean allowsAny(String principal, Permission permission) {
        if (isOpen() || principal.equals(LOCAL_OPERATOR)) {
            return true;
        }
        Principal anonymous = principals.get(ANONYMOUS);
        Principal caller = principals.get(principal);
        return switch (permission) {
            case PERMISSION_PUBLIC, PERMISSION_NODE -> true;
            case PERMISSION_CONNECT -> caller != null || (anonymous != null && anonymous.getRolesCount() > 0);
            case PERMISSION_UNSPECIFIED,
                    PERMISSION_READ,
                    PERMISSION_REGISTER,
                    PERMISSION_NUMBERS,
                    PERMISSION_EVENTS,
                    PERMISSION_BACKUP,
                    PERMISSION_OPERATE,
                    UNRECOGNIZED -> allows(anonymous, permission, null) || allows(caller, permission, null);
        };
    }

    /** Whether a principal with a credential, or every caller, has the permission to change the cluster. */
    public boolean hasOperator() {
        if (isOpen() || allows(principals.get(ANONYMOUS), Permission.PERMISSION_OPERATE, null)) {
            return true;
        }
        for (Principal principal : principals.values()) {
            if (principal.getCredentialsCount() > 0 && allows(principal, Permission.PERMISSION_OPERATE, null)) {
                return true;
            }
        }
        return false;
    }

    private boolean allows(@Nullable Principal principal, Permission permission, @Nullable Resource resource) {
        if (principal == null) {
            return false;
        }
        for (String name : principal.getRolesList()) {
            AccessRole role = role(name);
            if (role != null && allows(role, permission, resource)) {
                return true;
            }
        }
        return false;
    }

    private static boolean allows(AccessRole role, Permission permission, @Nullable Resource resource) {
        for (AccessRule rule : role.getRulesList()) {
            if (rule.getPermissionsList().contains(permission) && (resource == null || resource.matches(rule))) {
                return true;
            }
        }
        return false;
    }

    /** Adds the role. It replaces the role with the same name. */
    public AccessControl with(AccessRole role) {
        AccessControl rest = withoutRole(role.getName());
        return new AccessControl(
                rest.roles.put(role.getName(), role),
                rest.principals,
                rest.identities,
                rest.sum + Fingerprint.of(role),
                rest.heapBytes + heapBytes(role));
    }

    public AccessControl withoutRole(String name) {
        AccessRole before = roles.get(name);
        return before == null
                ? this
                : new AccessControl(
                        roles.remove(name),
                        principals,
                        identities,
                        sum - Fingerprint.of(before),
                        heapBytes - heapBytes(before));
    }

    /** Adds the principal with its credentials. It replaces the principal with the same name. */
    public AccessControl with(Principal principal) {
        AccessControl rest = withoutPrincipal(principal.getName());
        OrderedMap<String, Identity> known = rest.identities;
        for (Credential credential : principal.getCredentialsList()) {
            known = known.put(key(credential), new Identity(principal.getName(), credential));
        }
        return new AccessControl(
                rest.roles,
                rest.principals.put(principal.getName(), principal),
                known,
                rest.sum + Fingerprint.of(principal),
                rest.heapBytes + heapBytes(principal));
    }

    public AccessControl withoutPrincipal(String name) {
        Principal before = principals.get(name);
        if (before == null) {
            return this;
        }
        OrderedMap<String, Identity> remaining = identities;
        for (Credential credential : before.getCredentialsList()) {
            remaining = remaining.remove(key(credential));
        }
        return new AccessControl(
                roles, principals.remove(name), remaining, sum - Fingerprint.of(before), heapBytes - heapBytes(before));
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Estimates the heap bytes of a role. Messages are kept as objects, each with its lists and strings. */
    private static int heapBytes(AccessRole role) {
        return 384 + 320 * role.getRulesCount() + 2 * role.getSerializedSize();
    }

    /** Estimates the heap bytes of a principal. Each credential also has an entry in the identities, with its hash or name as the key. */
    private static int heapBytes(Principal principal) {
        return 512
                + 64 * principal.getRolesCount()
                + 384 * principal.getCredentialsCount()
                + 4 * principal.getSerializedSize();
    }

    public long fingerprint() {
        return Fingerprint.mix(roles.size(), principals.size(), sum);
    }

    /** Returns the principal that has this token or certificate already; null if there is none. */
    public @Nullable Identity identityOf(Credential credential) {
        return identities.get(key(credential));
    }

    private static String key(Credential credential) {
        return credential.hasTokenHash()
                ? tokenKey(credential.getTokenHash())
                : certificateKey(credential.getCertificate());
    }

    private static String tokenKey(ByteString hash) {
        return "token " + hash.toString(StandardCharsets.ISO_8859_1);
    }

    private static String certificateKey(String commonName) {
        return "certificate " + commonName;
    }
}
