// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.notify;

import dev.muster.client.HealthAdmin.Problem;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A message for people. Immutable.
 *
 * @param title contains no name, so it needs no escaping
 * @param lines may contain any text
 */
public record Message(String title, List<String> lines) {
    /** Slack advises at most 4,000 characters, and older versions of Mattermost split longer posts. */
    private static final int MAX_CHARS = 3_600;

    private static final int MAX_LINE_CHARS = 600;
    private static final int MAX_SUMMARY_CHARS = 200;
    private static final int MAX_PROBLEMS_PER_CAUSE = 4;

    /** Replaces control characters, and omits what does not fit. */
    public Message {
        List<String> kept = new ArrayList<>();
        int chars = 0;
        for (String line : lines) {
            String text = shorten(line, MAX_LINE_CHARS);
            chars += text.length() + 1;
            if (chars > MAX_CHARS) {
                kept.add("and more; see 'muster problems'");
                break;
            }
            kept.add(text);
        }
        lines = List.copyOf(kept);
    }

    /** Returns the message that proves that delivery works. */
    public static Message test(String notifier) {
        return new Message(
                "Muster: a test message", List.of("The notifier " + notifier + " will report problems here."));
    }

    /**
     * Builds a message about problems that have started or ended. {@code starts} has a group of new problems for each
     * cause, the worst first. {@code ends} has one line for each incident that has ended.
     */
    static Message of(List<List<Problem>> starts, List<String> ends) {
        List<String> lines = new ArrayList<>();
        for (List<Problem> group : starts) {
            Problem first = group.get(0);
            lines.add(first.severity() + ": " + first.text() + ", since "
                    + first.since().truncatedTo(ChronoUnit.SECONDS));
            group.stream()
                    .limit(MAX_PROBLEMS_PER_CAUSE)
                    .skip(1)
                    .forEach(problem -> lines.add("  also: " + problem.text()));
            if (group.size() > MAX_PROBLEMS_PER_CAUSE) {
                lines.add("  and " + (group.size() - MAX_PROBLEMS_PER_CAUSE) + " more; see 'muster problems'");
            }
            lines.add("  remedy: " + first.remedy());
        }
        lines.addAll(ends);
        String started = starts.isEmpty() ? "" : count(starts.size(), "new problem", "new problems");
        String ended = ends.isEmpty() ? "" : count(ends.size(), "problem has ended", "problems have ended");
        return new Message(
                "Muster: " + started + (started.isEmpty() || ended.isEmpty() ? "" : ", and ") + ended, lines);
    }

    /** Names the problems of one cause in a short line. */
    static String summary(List<Problem> group) {
        return shorten(group.get(0).text(), MAX_SUMMARY_CHARS)
                + (group.size() == 1 ? "" : " (and " + (group.size() - 1) + " more)");
    }

    /** Returns the message as plain text. */
    public String text() {
        return title + "\n" + String.join("\n", lines);
    }

    /**
     * Returns the message for Slack and Mattermost. The lines are in a code block, in which neither formats anything.
     * Slack interprets mentions and links even there, and escaping is no option because Mattermost shows HTML entities
     * literally. So the special characters are replaced with look-alikes.
     */
    String markup() {
        return lines.stream()
                .map(line -> line.replace('`', '\'')
                        .replace('<', '\u2039')
                        .replace('>', '\u203a')
                        .replace('&', '\uff06')
                        .replace('@', '\uff20'))
                .collect(Collectors.joining("\n", title + "\n```\n", "\n```"));
    }

    private static String count(int number, String one, String several) {
        return number + " " + (number == 1 ? one : several);
    }

    private static String shorten(String text, int maxChars) {
        StringBuilder kept = new StringBuilder();
        text.codePoints().limit(maxChars).forEach(each -> kept.appendCodePoint(isPrintable(each) ? each : ' '));
        return text.codePointCount(0, text.length()) > maxChars ? kept + "..." : kept.toString();
    }

    private static boolean isPrintable(int codePoint) {
        int type = Character.getType(codePoint);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR;
    }
}
