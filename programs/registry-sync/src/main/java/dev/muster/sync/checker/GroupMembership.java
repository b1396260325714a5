// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.system.SystemNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The registration of a checker, and what it knows about its group. Not thread-safe. */
final class GroupMembership {
    /**
     * The maximum age of a view that a checker relies on; nodes confirm views every 3 s. This age is shorter than the
     * checker's lease, so that a disconnected checker stops before others take over its checks.
     */
    private static final Duration MAX_AGE = Duration.ofSeconds(8);

    private static final long GRACE_MILLIS = 5_000;

    private final Registration registration;
    private final ServiceView view;
    private final CheckerOptions options;
    private final CheckerLog log;
    private Group group = new Group(List.of());
    private boolean hasContact;
    private long since;
    private long nextRepair;

    GroupMembership(MusterClient client, CheckerOptions options, CheckerLog log) {
        this.options = options;
        this.log = log;
        this.registration = client.announce(options.instance());
        this.view = client.view(SystemNames.NAMESPACE, CheckerNames.service(options.group()));
    }

    /** Returns whether the group has changed. Throws if the registration has ended permanently. */
    boolean poll(long now) {
        if (registration.state().isFinal()) {
            throw registration
                    .problem()
                    .orElseGet(() -> new MusterException(
                            MusterException.Reason.CLOSED,
                            MusterException.Fate.NOT_APPLIED,
                            "the checker is no longer registered"));
        }
        pollContact(now);
        Optional<ServiceSnapshot> list = view.current();
        if (!hasContact
                || list.orElseThrow().all().stream().anyMatch(each -> each.id().equals(options.name()))) {
            nextRepair = now + GRACE_MILLIS;
        } else if (now >= nextRepair) {
            // Somebody has removed this checker's instance. An update makes the client notice that and register it
            // again.
            nextRepair = now + GRACE_MILLIS;
            var _ = registration.updateAsync(InstanceUpdate.none().status(InstanceStatus.UP));
        }
        Group before = group;
        group = Group.of(list.map(ServiceSnapshot::serving).orElse(List.of()));
        if (group.equals(before)) {
            return false;
        }
        log.tell("checkers of the group " + options.group() + ": "
                + group.peers().stream().map(Group.Peer::name).toList());
        return true;
    }

    private void pollContact(long now) {
        if (hasContact != (registration.state() == Registration.State.REGISTERED && isFresh(view))) {
            hasContact = !hasContact;
            since = now;
            log.tell(options.name()
                    + (hasContact ? " is registered, and runs checks" : " has lost the registry, and runs no checks"));
        }
        if (!hasContact && now - since >= GRACE_MILLIS) {
            log.warn(
                    CheckerLog.Topic.CONTACT,
                    "waiting for the registry: "
                            + registration
                                    .problem()
                                    .or(view::problem)
                                    .map(MusterException::detail)
                                    .orElse("no node has a current list"));
        }
    }

    Roles roles(InstanceKey key) {
        return group.roles(options.name(), key);
    }

    /** Whether the views of both the group and this service are fresh enough to write results. */
    boolean knows(ServiceView service) {
        return hasContact && isFresh(service);
    }

    /** Returns when the contact with the registry began or ended. */
    long since() {
        return since;
    }

    private static boolean isFresh(ServiceView any) {
        return any.age().compareTo(MAX_AGE) <= 0;
    }
}
