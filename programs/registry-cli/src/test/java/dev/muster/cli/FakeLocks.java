// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.LockAdmin;
import dev.muster.client.LockStatus;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The locks of a {@link FakeMuster}. Not thread-safe. */
public final class FakeLocks implements LockAdmin {
    public final List<LockStatus> all = new ArrayList<>();

    @Override
    public Stream<LockStatus> list() {
        return all.stream();
    }

    @Override
    public Duration revoke(String name, boolean now) {
        LockStatus lock = list().filter(status -> status.name().equals(name))
                .findAny()
                .orElseThrow(() -> new MusterException(Reason.NOT_FOUND, Fate.NOT_APPLIED, "lock " + name + ": free"));
        return now ? Duration.ZERO : lock.remainingTime().orElseThrow();
    }
}
