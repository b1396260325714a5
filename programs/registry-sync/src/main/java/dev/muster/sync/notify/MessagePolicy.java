// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.notify;

import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Severity;
import dev.muster.sync.notify.AnnouncedProblems.Incident;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides from successive lists of problems which starts and ends to announce. No I/O; not thread-safe. */
final class MessagePolicy {
    /**
     * How long a critical problem has to last before it is announced. This is longer than the restart of a node or a
     * keeper.
     */
    static final Duration CRITICAL_WAIT = Duration.ofSeconds(45);

    static final Duration WARNING_WAIT = Duration.ofMinutes(10);

    /** How long a problem has to be absent before it has ended. */
    static final Duration END_WAIT = Duration.ofSeconds(30);

    /**
     * How long a recurring problem has to be absent before it counts as ended. A problem is recurring if its cause has
     * returned within this same time after the end of its last incident.
     */
    static final Duration REPEATED_END_WAIT = Duration.ofMinutes(15);

    /**
     * How much longer a notifier waits before it sends a message if another notifier was the last to write the shared
     * record of announcements. That notifier sends first.
     */
    static final Duration TAKEOVER_WAIT = Duration.ofSeconds(25);

    /**
     * For how long after a message further problems with the same cause count as covered by it, and get no message of
     * their own.
     */
    static final Duration JOIN_TIME = Duration.ofMinutes(2);

    /**
     * These two bounds keep the shared record of announcements below its size limit. All causes beyond the first bound
     * share one incident.
     */
    private static final int MAX_INCIDENTS = 100;

    private static final int MAX_PROBLEMS_PER_INCIDENT = 50;
    private static final String FURTHER_CAUSES = "further";

    /**
     * The result of a step.
     *
     * @param announced the state after the message
     */
    record Decision(AnnouncedProblems announced, Optional<Message> message) {}

    /** The problems of one cause and severity. */
    private record Topic(String cause, boolean isCritical) {}

    private final ProblemDurationTracker durations = new ProblemDurationTracker(END_WAIT);

    /** Since when each open incident has had no problem. */
    private final Map<Topic, Instant> quietSince = new HashMap<>();

    /**
     * Processes the next list of open problems, and decides whether to send a message.
     *
     * @param isComplete false if the registry has not answered, or has omitted problems; then no incident ends
     * @param isAuthor whether this notifier was the last to write the shared record of announcements
     */
    Decision step(AnnouncedProblems before, List<Problem> problems, boolean isComplete, boolean isAuthor, Instant now) {
        List<Problem> serious = problems.stream()
                .filter(problem -> problem.severity() != Severity.NOTE)
                .toList();
        // The duration of a warning is not counted while a critical incident with the same cause is open, so the
        // warning is announced only if it outlasts that incident.
        durations.observe(
                serious.stream()
                        .filter(problem -> !isSideEffect(problem, before))
                        .toList(),
                now);
        Duration extra = isAuthor ? Duration.ZERO : TAKEOVER_WAIT;
        Map<Topic, Incident> open = new LinkedHashMap<>();
        before.open().forEach(incident -> open.put(new Topic(incident.cause(), incident.isCritical()), incident));
        Map<String, Long> ended = new HashMap<>(before.ended());
        List<String> ends = new ArrayList<>();
        quietSince.keySet().retainAll(open.keySet());
        for (Map.Entry<Topic, Incident> entry : List.copyOf(open.entrySet())) {
            if (hasEnded(entry.getKey(), entry.getValue(), serious, isComplete, extra, now)) {
                open.remove(entry.getKey());
                ends.add(describeEnd(entry.getValue(), problems));
                ended.put(entry.getKey().cause(), now.toEpochMilli());
            }
        }
        List<List<Problem>> starts = new ArrayList<>();
        unannounced(serious, open).forEach((topic, group) -> {
            Incident known = open.get(topic);
            if (known != null && group.stream().allMatch(problem -> belongsToLastMessage(problem, known))) {
                if (isAuthor) {
                    open.put(topic, with(known, group, known.announcedMillis()));
                }
            } else if (group.stream()
                    .anyMatch(problem ->
                            isDue(problem, extra) && (known == null || !belongsToLastMessage(problem, known)))) {
                Incident incident = known != null ? known : newIncident(topic, group, ended, now);
                open.put(topic, with(incident, group, now.toEpochMilli()));
                starts.add(group);
            }
        });
        if (starts.isEmpty() && ends.isEmpty()) {
            return new Decision(new AnnouncedProblems(List.copyOf(open.values()), before.ended()), Optional.empty());
        }
        return new Decision(
                new AnnouncedProblems(List.copyOf(open.values()), recent(ended, now)),
                Optional.of(Message.of(starts, ends)));
    }

    private static boolean isSideEffect(Problem problem, AnnouncedProblems announced) {
        String cause = AnnouncedProblems.digest(problem.cause());
        return problem.severity() == Severity.WARNING
                && announced.open().stream()
                        .anyMatch(incident ->
                                incident.isCritical() && incident.cause().equals(cause));
    }

    private boolean hasEnded(
            Topic topic, Incident incident, List<Problem> problems, boolean isComplete, Duration extra, Instant now) {
        boolean lasts = problems.stream()
                .filter(problem -> !incident.isCritical() || problem.severity() == Severity.CRITICAL)
                .anyMatch(problem -> incident.problems().contains(AnnouncedProblems.digest(problem.id()))
                        || topicOf(problem).equals(topic)
                        || topic.cause().equals(FURTHER_CAUSES));
        if (lasts || !isComplete) {
            quietSince.remove(topic);
            return false;
        }
        Duration wait = (incident.isRepeated() ? REPEATED_END_WAIT : END_WAIT).plus(extra);
        return !now.isBefore(quietSince.computeIfAbsent(topic, first -> now).plus(wait));
    }

    /** Says that an incident has ended. A problem that is only less severe now, as in maintenance, is not called resolved. */
    private static String describeEnd(Incident incident, List<Problem> problems) {
        return problems.stream()
                .filter(problem -> incident.problems().contains(AnnouncedProblems.digest(problem.id())))
                .findFirst()
                .map(problem -> "NO LONGER URGENT: " + problem.text())
                .orElse("RESOLVED: " + incident.summary());
    }

    /** Groups the problems that are in no open incident. */
    private static Map<Topic, List<Problem>> unannounced(List<Problem> problems, Map<Topic, Incident> open) {
        Set<String> critical = new HashSet<>();
        Set<String> all = new HashSet<>();
        for (Incident incident : open.values()) {
            all.addAll(incident.problems());
            critical.addAll(incident.isCritical() ? incident.problems() : Set.of());
        }
        Set<Topic> topics = new HashSet<>(open.keySet());
        Map<Topic, List<Problem>> groups = new LinkedHashMap<>();
        for (Problem problem : problems) {
            Topic topic = topicOf(problem);
            if (!(topic.isCritical() ? critical : all).contains(AnnouncedProblems.digest(problem.id()))) {
                if (!topics.contains(topic) && topics.size() >= MAX_INCIDENTS) {
                    topic = new Topic(FURTHER_CAUSES, topic.isCritical());
                }
                topics.add(topic);
                groups.computeIfAbsent(topic, first -> new ArrayList<>()).add(problem);
            }
        }
        return groups;
    }

    /** Whether the problem needs no message of its own: it began soon after the last one, or the incident cannot record it. */
    private boolean belongsToLastMessage(Problem problem, Incident incident) {
        Instant end = Instant.ofEpochMilli(incident.announcedMillis()).plus(JOIN_TIME);
        return incident.problems().size() >= MAX_PROBLEMS_PER_INCIDENT
                || durations.firstSeen(problem).filter(end::isAfter).isPresent();
    }

    private boolean isDue(Problem problem, Duration extra) {
        Duration wait = problem.severity() == Severity.CRITICAL ? CRITICAL_WAIT : WARNING_WAIT;
        return durations.of(problem).compareTo(wait.plus(extra)) >= 0;
    }

    private static Incident newIncident(Topic topic, List<Problem> group, Map<String, Long> ended, Instant now) {
        return new Incident(
                topic.cause(),
                topic.isCritical(),
                Message.summary(group),
                Set.of(),
                0,
                recent(ended, now).containsKey(topic.cause()));
    }

    private static Incident with(Incident incident, List<Problem> added, long announcedMillis) {
        Set<String> problems = new HashSet<>(incident.problems());
        added.stream()
                .limit(Math.max(0, MAX_PROBLEMS_PER_INCIDENT - problems.size()))
                .forEach(problem -> problems.add(AnnouncedProblems.digest(problem.id())));
        return new Incident(
                incident.cause(),
                incident.isCritical(),
                incident.summary(),
                problems,
                announcedMillis,
                incident.isRepeated());
    }

    private static Map<String, Long> recent(Map<String, Long> ended, Instant now) {
        long from = now.minus(REPEATED_END_WAIT).toEpochMilli();
        return ended.entrySet().stream()
                .filter(end -> end.getValue() > from)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_INCIDENTS)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Topic topicOf(Problem problem) {
        return new Topic(AnnouncedProblems.digest(problem.cause()), problem.severity() == Severity.CRITICAL);
    }
}
