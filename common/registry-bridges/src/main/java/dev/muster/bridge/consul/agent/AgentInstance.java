// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.config.check.CheckResult;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.v1.Status;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/** An instance that a client of Consul has registered. Immutable. */
public record AgentInstance(InstanceRecord record, ConsulEntry entry) {
    private static final char AT = '@';
    private static final Pattern INSTANCE_ID = Pattern.compile("(?!.*\\.\\.)\\p{Alnum}[\\w.:#@%+-]*\\p{Alnum}");
    private static final CharMatcher OTHER_CHARS = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.inRange('0', '9'))
            .negate();
    private static final int READABLE_CHARS = 96;
    private static final int HASH_CHARS = 24;

    /** Returns the instance with its entry; empty if another kind of client has registered it. */
    static Optional<AgentInstance> of(InstanceRecord record) {
        // The cheap test for '@' avoids decoding most instances that no Consul client has registered.
        return record.id().indexOf(AT) < 0
                ? Optional.empty()
                : ConsulEntry.of(record.toInstance())
                        .filter(entry -> record.id().equals(instanceId(entry.id(), entry.agent())))
                        .map(entry -> new AgentInstance(record, entry));
    }

    /**
     * Returns the instance id in this registry, {@code ID@AGENT}. Consul accepts any text as an id. If {@code ID@AGENT} is not valid in
     * this registry, the result consists of its letters and digits, and its hash.
     */
    static String instanceId(String id, String agent) {
        String plain = id + AT + agent;
        if (plain.length() <= Limits.MAX_NAME_CHARS
                && INSTANCE_ID.matcher(plain).matches()) {
            return plain;
        }
        String readable = OTHER_CHARS.trimAndCollapseFrom(plain, '-');
        String hash = Hashing.sha256().hashString(plain, StandardCharsets.UTF_8).toString();
        return (readable.isEmpty() ? "id" : readable.substring(0, Math.min(readable.length(), READABLE_CHARS)))
                + AT
                + hash.substring(0, HASH_CHARS);
    }

    /**
     * Whether the instance has to be marked as down: its check has had no heartbeat within the TTL, and its status is not DOWN yet. False
     * for a draining instance, which keeps that status.
     */
    public boolean isOverdue(RegistryState state) {
        return isMissed(state) && record.storedStatus() != Status.STATUS_DOWN && !isInMaintenance();
    }

    boolean hasTtl() {
        return entry.check().hasTtl();
    }

    boolean isInMaintenance() {
        return record.storedStatus() == Status.STATUS_DRAINING;
    }

    /** The status of the check. Outside of maintenance, it agrees with the status of the instance. */
    CheckStatus checkStatus(RegistryState state) {
        if (isInMaintenance() && !hasTtl()) {
            boolean fails = CheckResult.in(record.toInstance().getMetadataMap())
                    .filter(result -> result.reachedBy().isEmpty())
                    .isPresent();
            return fails ? CheckStatus.CRITICAL : CheckStatus.PASSING;
        }
        if (isInMaintenance()) {
            return isMissed(state) ? CheckStatus.CRITICAL : entry.check().reported();
        }
        return record.storedStatus() == Status.STATUS_UP ? entry.servingStatus() : CheckStatus.CRITICAL;
    }

    private boolean isMissed(RegistryState state) {
        return hasTtl() && state.leases().get(entry.check().lease()) == null;
    }
}
