// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.lang.reflect.Member;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The uses of {@code @MusterId} in an application, and their problems. Each problem is logged once, and stays in the health details
 * until it is repaired. No problem stops the application. This class is public only for the id generator behind the annotation.
 * Thread-safe.
 */
public final class IdReport {
    private static final Logger LOG = LoggerFactory.getLogger(IdReport.class);

    @GuardedBy("this")
    private final Set<Use> uses = new LinkedHashSet<>();

    @GuardedBy("this")
    private final Map<String, List<String>> problemsByKeyspace = new TreeMap<>();

    @GuardedBy("this")
    private List<String> unread = List.of();

    /**
     * Whether the registry did not answer a check. Further checks are then skipped, so that an outage delays the start once, and
     * not for each entity.
     */
    private volatile boolean isUnanswered;

    private record Use(String id, Class<?> type, String keyspace) {}

    /** Creates an empty report. */
    public IdReport() {}

    /** Records that Hibernate generates this id. {@code type} is never primitive. */
    public synchronized void add(Member id, Class<?> type, String keyspace) {
        uses.add(new Use(nameOf(id), type, keyspace));
    }

    /**
     * Checks that the keyspace exists and suits the ids that are taken from it, and records any problem. Waits at most for the request
     * timeout.
     */
    public void check(String keyspace, MusterClient client) {
        if (isUnanswered) {
            unchecked(keyspace, "the registry does not answer");
            return;
        }
        try {
            check(client.keyspaces().details(keyspace));
        } catch (MusterException e) {
            isUnanswered = e.reason() == MusterException.Reason.UNAVAILABLE;
            if (e.reason() == MusterException.Reason.NOT_FOUND) {
                missing(keyspace);
            } else {
                unchecked(keyspace, e.detail());
            }
        } catch (RuntimeException e) {
            // Tolerate any failure: tests of applications replace the client with a partial implementation.
            unchecked(keyspace, e.toString());
        }
    }

    synchronized void check(KeyspaceDetails keyspace) {
        List<Use> ids = usesOf(keyspace.info().name());
        if (!ids.isEmpty()) {
            Stream<String> types =
                    ids.stream().flatMap(use -> KeyspaceFitCheck.ofType(use.id(), use.type(), keyspace).stream());
            replace(
                    keyspace.info().name(),
                    Stream.concat(types, KeyspaceFitCheck.ofRate(keyspace, narrowest(ids)).stream())
                            .toList());
        }
    }

    /** Reports the members whose {@code @MusterId} has no effect: those for which Hibernate has not created a generator. */
    synchronized void checkRead(Collection<Member> annotated) {
        List<String> read = uses.stream().map(Use::id).toList();
        unread = annotated.stream()
                .map(IdReport::nameOf)
                .distinct()
                .filter(id -> !read.contains(id))
                .sorted()
                .map(id -> "@MusterId on " + id + " has no effect (expected: beside the @Id of an entity of Hibernate);"
                        + " remove the annotation, and assign muster.keyspace(NAME).failFast().nextLong() yourself")
                .toList();
        unread.forEach(LOG::warn);
    }

    synchronized List<String> problems() {
        return Stream.concat(problemsByKeyspace.values().stream().flatMap(List::stream), unread.stream())
                .toList();
    }

    private synchronized void missing(String keyspace) {
        replace(
                keyspace,
                List.of("keyspace " + keyspace + " does not exist, so inserts fail; run "
                        + KeyspaceFitCheck.creation(keyspace, narrowest(usesOf(keyspace)))));
    }

    private synchronized void unchecked(String keyspace, String reason) {
        if (!problemsByKeyspace.containsKey(keyspace)) {
            replace(
                    keyspace,
                    List.of("the range and the rate of keyspace " + keyspace + " are not checked: " + reason));
        }
    }

    @GuardedBy("this")
    private void replace(String keyspace, List<String> problems) {
        List<String> known = problemsByKeyspace.getOrDefault(keyspace, List.of());
        problems.stream().filter(problem -> !known.contains(problem)).forEach(LOG::warn);
        problemsByKeyspace.put(keyspace, problems);
    }

    @GuardedBy("this")
    private List<Use> usesOf(String keyspace) {
        return uses.stream().filter(use -> use.keyspace().equals(keyspace)).toList();
    }

    private static Class<?> narrowest(List<Use> ids) {
        return ids.stream().anyMatch(use -> use.type() == Integer.class) ? Integer.class : Long.class;
    }

    private static String nameOf(Member member) {
        return member.getDeclaringClass().getName() + "." + member.getName();
    }
}
