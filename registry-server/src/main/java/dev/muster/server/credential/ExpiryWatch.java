// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.credential;

import dev.muster.core.access.AccessControl;
import dev.muster.core.access.AccessControl.Identity;
import dev.muster.v1.Credential;
import dev.muster.v1.ExpiringCredential;
import dev.muster.v1.Principal;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the credentials that clients of this node use and that expire within 30 days. Clients that share a credential are one
 * entry. Thread-safe; recording a use takes no lock if the credential already has an entry, or is valid for more than 30 days.
 *
 * <p>An entry stays for a day after its last use, so that it covers a daily job and a client that the expiry has cut off. It
 * goes sooner if the credential is revoked, or if its client presents a later certificate.
 *
 * <p>The entry of a renewed certificate goes 2 minutes after its last use, if the same address presents the new one. A credential
 * that is valid for 3 days or less in total is short-lived, and also goes 2 minutes after its last use. A node cannot know the
 * age of a token, so it also counts one as short-lived that had at most 3 days left at the start of the node. A node keeps at
 * most 2,000 entries. Beyond that it evicts short-lived credentials first, and then those that expire last.
 */
public final class ExpiryWatch {
    public static final String CERTIFICATE = "certificate";
    public static final String TOKEN = "token";

    /** The interval at which {@link #sweep} has to be called, and {@link #onCertificate} for each open connection with a certificate. */
    public static final Duration INTERVAL = Duration.ofMinutes(1);

    static final int MAX_ENTRIES = 2_000;

    /** How long before its expiry a credential is listed. */
    public static final long SOON_MILLIS = Duration.ofDays(30).toMillis();

    /** The longest lifetime that counts as short-lived. Such a credential is rotated automatically, or is meant to expire. */
    private static final long SHORT_LIFETIME_MILLIS = Duration.ofDays(3).toMillis();

    private static final long KEEP_MILLIS = Duration.ofHours(25).toMillis();

    /** How long short-lived and renewed credentials are kept after their last use. After this time no connection uses them any more. */
    private static final long KEEP_BRIEFLY_MILLIS = 2 * INTERVAL.toMillis();

    private static final Comparator<Key> BY_NAME = Comparator.comparing(Key::name)
            .thenComparing(Key::id)
            .thenComparingLong(Key::expiresMillis)
            .thenComparing(Key::kind);

    private final LongSupplier clockMillis;
    private final NavigableMap<Key, Use> uses = new ConcurrentSkipListMap<>(BY_NAME);

    /** The entries of {@code uses} by priority; the last one is evicted first. Guarded by this. */
    private final NavigableSet<Use> byUrgency = new TreeSet<>(Comparator.comparing((Use use) -> use.isShortLived)
            .thenComparingLong(use -> use.key.expiresMillis())
            .thenComparing(use -> use.key, BY_NAME));

    /**
     * The credentials that had more than three days of validity left at some call of {@link #sweep}. The access rules do not
     * record when a token was created, so this is the only evidence that a token is long-lived.
     */
    private volatile Set<Key> longLived = Set.of();

    /**
     * Identifies a credential. {@code id} is its id in the access rules; empty if the entry is about the expiry of a certificate
     * itself.
     */
    private record Key(String name, String kind, String id, long expiresMillis) {
        static Key of(String principal, Credential credential) {
            return new Key(
                    principal,
                    credential.hasTokenHash() ? TOKEN : CERTIFICATE,
                    credential.getId(),
                    credential.getExpiresMillis());
        }
    }

    private static final class Use {
        final Key key;
        final boolean isShortLived;
        volatile String address = "";
        volatile long lastMillis;
        volatile boolean isRenewed;

        Use(Key key, boolean isShortLived) {
            this.key = key;
            this.isShortLived = isShortLived;
        }

        void update(String client, long now) {
            // Write about once a second: a busy client calls this from many threads, and a read is cheaper than a
            // write.
            if (isRenewed || Math.abs(now - lastMillis) >= 1_000) {
                address = client;
                lastMillis = now;
                isRenewed = false;
            }
        }

        boolean isOver(long now) {
            return now - lastMillis > (isShortLived || isRenewed ? KEEP_BRIEFLY_MILLIS : KEEP_MILLIS);
        }
    }

    /** {@code clockMillis} is the wall clock. */
    public ExpiryWatch(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Records that a connection from this address uses a certificate with the given validity period. */
    public void onCertificate(String name, long beginMillis, long expiresMillis, String address) {
        Key key = new Key(name, CERTIFICATE, "", expiresMillis);
        for (Use older :
                uses.subMap(new Key(name, CERTIFICATE, "", Long.MIN_VALUE), key).values()) {
            if (older.address.equals(address)) {
                older.isRenewed = true;
            }
        }
        long now = clockMillis.getAsLong();
        if (expiresMillis - now <= SOON_MILLIS) {
            record(key, expiresMillis - beginMillis <= SHORT_LIFETIME_MILLIS, address, now);
        }
    }

    /** Records that a client at this address has presented a credential of the access rules, which may have expired. */
    public void onCredential(Identity identity, String address, long now) {
        long expires = identity.credential().getExpiresMillis();
        if (expires != 0 && expires - now <= SOON_MILLIS) {
            Key key = Key.of(identity.principal(), identity.credential());
            record(key, expires - now <= SHORT_LIFETIME_MILLIS && !longLived.contains(key), address, now);
        }
    }

    private void record(Key key, boolean isShortLived, String address, long now) {
        Use known = uses.get(key);
        if (known != null) {
            known.update(address, now);
            return;
        }
        Use use = new Use(key, isShortLived);
        use.update(address, now);
        add(use);
    }

    private synchronized void add(Use use) {
        if (uses.putIfAbsent(use.key, use) == null) {
            byUrgency.add(use);
            if (byUrgency.size() > MAX_ENTRIES) {
                remove(byUrgency.last());
            }
        }
    }

    private synchronized void remove(Use use) {
        uses.remove(use.key, use);
        byUrgency.remove(use);
    }

    /**
     * Removes the entries of credentials that are no longer used or were revoked, and records which credentials in the access
     * rules are long-lived.
     */
    public void sweep(AccessControl access) {
        long now = clockMillis.getAsLong();
        Set<Key> lasting = new HashSet<>();
        for (Principal principal : access.principals()) {
            for (Credential credential : principal.getCredentialsList()) {
                long left = credential.getExpiresMillis() - now;
                if (credential.getExpiresMillis() != 0 && left <= SOON_MILLIS) {
                    Key key = Key.of(principal.getName(), credential);
                    if (left > SHORT_LIFETIME_MILLIS || longLived.contains(key)) {
                        lasting.add(key);
                    }
                }
            }
        }
        longLived = lasting;
        entries().stream().filter(use -> !isCurrent(use, access, now)).forEach(this::remove);
    }

    /** Returns the entries, the earliest expiry first. Short-lived ones come last. */
    public List<ExpiringCredential> list(AccessControl access) {
        long now = clockMillis.getAsLong();
        return entries().stream()
                .filter(use -> isCurrent(use, access, now))
                .map(use -> ExpiringCredential.newBuilder()
                        .setName(use.key.name())
                        .setKind(use.key.kind())
                        .setId(use.key.id())
                        .setExpiresMillis(use.key.expiresMillis())
                        .setAddress(use.address)
                        .setLastUsedMillis(use.lastMillis)
                        .setShortLived(use.isShortLived)
                        .build())
                .toList();
    }

    private synchronized List<Use> entries() {
        return List.copyOf(byUrgency);
    }

    private static boolean isCurrent(Use use, AccessControl access, long now) {
        return !use.isOver(now)
                && (use.key.id().isEmpty() || (!access.isOpen() && has(access.principal(use.key.name()), use.key)));
    }

    private static boolean has(@Nullable Principal principal, Key key) {
        return principal != null
                && principal.getCredentialsList().stream()
                        .anyMatch(credential ->
                                Key.of(principal.getName(), credential).equals(key));
    }
}
