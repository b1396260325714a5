// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.problem;

import dev.muster.core.access.AccessControl;
import dev.muster.core.access.AccessControl.Identity;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Remembers the certificates whose requests this node refuses because they identify no valid principal. A certificate is reported
 * as a problem only while its client keeps trying, so a single command with the wrong certificate is not reported. Thread-safe.
 */
public final class RefusedCertificates {
    static final int MAX_ENTRIES = 500;

    /** How long a certificate has to be refused repeatedly before it is reported as a problem. */
    private static final long MIN_MILLIS = Duration.ofSeconds(15).toMillis();

    /** How long an entry stays after its last refusal. A keeper retries once a minute. */
    private static final long KEEP_MILLIS = Duration.ofSeconds(75).toMillis();

    private record Refusals(long firstMillis, long lastMillis, String address) {}

    private final LongSupplier clockMillis;

    /** By the common name of the certificate, the oldest first. */
    private final Map<String, Refusals> byName = new LinkedHashMap<>();

    /** {@code clockMillis} is the wall clock. */
    public RefusedCertificates(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Records a refused request of the client at this address. */
    public synchronized void add(String name, String address) {
        long now = clockMillis.getAsLong();
        if (byName.size() >= MAX_ENTRIES && !byName.containsKey(name)) {
            forgetOld(now);
        }
        Refusals known = byName.get(name);
        if (known != null || byName.size() < MAX_ENTRIES) {
            boolean goesOn = known != null && now - known.lastMillis() <= KEEP_MILLIS;
            byName.put(name, new Refusals(known != null && goesOn ? known.firstMillis() : now, now, address));
        }
    }

    /** Returns a problem for each certificate that has been refused for long enough, and that these access rules would still refuse. */
    synchronized List<Problem> problems(AccessControl access) {
        long now = clockMillis.getAsLong();
        forgetOld(now);
        byName.keySet().removeIf(name -> access.isOpen() || isValid(access, name, now));
        return byName.entrySet().stream()
                .filter(entry ->
                        entry.getValue().lastMillis() - entry.getValue().firstMillis() >= MIN_MILLIS)
                .map(entry -> describe(entry.getKey(), entry.getValue(), access))
                .toList();
    }

    private void forgetOld(long now) {
        byName.values().removeIf(refusals -> now - refusals.lastMillis() > KEEP_MILLIS);
    }

    private static boolean isValid(AccessControl access, String name, long now) {
        Identity identity = access.identityOfCertificate(name);
        return identity != null && identity.isValidAt(now);
    }

    private static Problem describe(String name, Refusals refusals, AccessControl access) {
        return ProblemList.problem(
                        "certificate/" + name,
                        ProblemKind.PROBLEM_KIND_CERTIFICATE_REFUSED,
                        Severity.SEVERITY_CRITICAL,
                        Causes.ACCESS)
                .setSinceMillis(refusals.firstMillis())
                .setText(
                        "the registry refuses the client at " + refusals.address() + ", because its certificate " + name
                                + (access.identityOfCertificate(name) == null
                                        ? " identifies no principal"
                                        : " has no access any more"))
                .setRemedy(
                        "if the client should have access, as after a restore, run its 'muster deploy' or 'hosts.sh setup' again,"
                                + " or use 'muster access grant' and 'muster access certificate'; otherwise stop it")
                .build();
    }
}
