// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.notify;

import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin;
import dev.muster.client.HealthAdmin.Note;
import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Problems;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the open problems, and sends the messages that no other notifier has sent. Not thread-safe. */
public final class Notifier {
    /** The time between two calls of {@link #poll}. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /**
     * The cause that nodes give to their own problems. The notifier uses it for an unreadable registry too, so that an
     * outage belongs to the same incident as the loss of a node before it.
     */
    private static final String REGISTRY = "registry";

    private final HealthAdmin registry;
    private final String name;
    private final InstantSource clock;
    private final Consumer<String> log;
    private final MessagePolicy policy = new MessagePolicy();
    private final Outbox outbox;

    /** The newest known note. A note is the record of announced problems that the notifiers share through the nodes. */
    private Note shared = Note.NONE;

    /**
     * The announced problems: the content of the newest shared note, plus the changes whose messages are still in the
     * outbox.
     */
    private AnnouncedProblems announced = AnnouncedProblems.NOTHING;

    private @Nullable Instant unreadableSince;
    private boolean isShareRefused;

    /** {@code name} has to differ from those of the other notifiers. */
    public Notifier(HealthAdmin registry, Receiver receiver, String name, InstantSource clock, Consumer<String> log) {
        this.registry = registry;
        this.name = name;
        this.clock = clock;
        this.log = log;
        this.outbox = new Outbox(receiver, clock, log);
    }

    /** Runs one round. It blocks for at most the time limits of three calls to the registry and of one delivery. */
    public void poll() {
        Problems problems = read();
        exchangeNotes();
        boolean isComplete = unreadableSince == null && problems.omitted() == 0;
        boolean isAuthor = shared.author().equals(name) || !outbox.isEmpty();
        MessagePolicy.Decision decision =
                policy.step(announced, problems.entries(), isComplete, isAuthor, clock.instant());
        announced = decision.announced();
        decision.message().ifPresent(outbox::add);
        outbox.deliverNext();
        // The shared note is updated only when all messages are delivered, so that another notifier takes over from one
        // that cannot deliver.
        if (outbox.isEmpty()
                && (shared.author().isEmpty() || !announced.equals(AnnouncedProblems.parse(shared.content())))) {
            shared = new Note(shared.version() + 1, name, announced.toJson());
            exchangeNotes();
        }
    }

    /**
     * Reads the open problems. The read is linearizable, so it also proves that the cluster has a majority. If it
     * fails, that failure is returned as the only problem.
     */
    private Problems read() {
        try {
            Problems problems = registry.problems(Consistency.LINEARIZABLE);
            if (problems.partial()) {
                return unreadable(
                        "the notifier " + name + " may not read all services, and cannot see all problems",
                        "give its principal the permission read for */*");
            }
            if (unreadableSince != null) {
                log.accept("the list of problems is readable again");
            }
            unreadableSince = null;
            return problems;
        } catch (MusterException e) {
            return switch (e.reason()) {
                case PERMISSION_DENIED, UNAUTHENTICATED ->
                    unreadable(
                            "the registry refuses the notifier " + name + ": " + e.detail(),
                            "run 'hosts.sh setup' again, or give it access");
                default ->
                    unreadable(
                            "the registry does not answer the notifier " + name + ": " + e.detail(),
                            "see 'muster status', and start the nodes that do not run; until then, no other problem is reported");
            };
        }
    }

    private Problems unreadable(String text, String remedy) {
        if (unreadableSince == null) {
            unreadableSince = clock.instant();
            log.accept(text);
        }
        Problem problem = new Problem(
                REGISTRY,
                "registry-unreadable",
                HealthAdmin.Severity.CRITICAL,
                unreadableSince,
                text,
                remedy,
                REGISTRY,
                HealthAdmin.Subject.NONE);
        return new Problems(List.of(problem), 1, 0, false);
    }

    /**
     * Sends the newest known record of announcements to the nodes, and adopts a newer one if they have it. While no
     * node is reachable, the notifiers cannot coordinate, and each sends its own messages.
     */
    private void exchangeNotes() {
        try {
            Note newest = registry.share(shared, name, outbox.isFailing());
            isShareRefused = false;
            if (newest.isNewerThan(shared)) {
                AnnouncedProblems theirs = AnnouncedProblems.parse(newest.content());
                // The outbox is cleared only if the content differs. A newer note with the same content has only
                // another author, so nobody has sent the queued messages.
                if (!theirs.equals(AnnouncedProblems.parse(shared.content()))) {
                    announced = theirs;
                    outbox.clear();
                }
                shared = newest;
            }
        } catch (MusterException e) {
            if (!isShareRefused && unreadableSince == null) {
                isShareRefused = true;
                log.accept("cannot tell other notifiers what was sent, so they will repeat it: " + e.detail());
            }
        }
    }
}
