// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.v1.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tags that clients of Consul see, by HTTP and DNS. An instance has them in one metadata entry, separated by commas. A comma
 * within a tag has a backslash before it, and backslashes directly before a comma are doubled. All other backslashes stand for
 * themselves, because tags contain regular expressions. Stateless.
 */
public final class ConsulTags {
    /** The name of the metadata entry. */
    public static final String ENTRY = "tags";

    /** A comma with the backslashes before it. */
    private static final Pattern COMMA = Pattern.compile("(?<!\\\\)(\\\\*+),");

    private ConsulTags() {}

    /** Returns the tags of an instance. */
    public static List<String> of(Instance instance) {
        return read(instance.getMetadataOrDefault(ENTRY, ""));
    }

    /** Parses the value of the metadata entry into tags. Trims each tag, and drops empty ones. */
    public static List<String> read(String value) {
        List<String> tags = new ArrayList<>();
        StringBuilder tag = new StringBuilder();
        int position = 0;
        for (Matcher comma = COMMA.matcher(value); comma.find(); position = comma.end()) {
            int backslashes = comma.group(1).length();
            tag.append(value, position, comma.start() + backslashes / 2);
            if (backslashes % 2 == 1) {
                tag.append(',');
            } else {
                tags.add(tag.toString().trim());
                tag.setLength(0);
            }
        }
        tags.add(tag.append(value, position, value.length()).toString().trim());
        tags.removeIf(String::isEmpty);
        return List.copyOf(tags);
    }

    /** Encodes the tags as the value of the metadata entry. */
    public static String write(List<String> tags) {
        StringJoiner value = new StringJoiner(",");
        for (String tag : tags) {
            // Append a space to a trailing backslash, so that it does not escape the next comma.
            value.add(COMMA.matcher(tag).replaceAll("$1$1\\\\,") + (tag.endsWith("\\") ? " " : ""));
        }
        return value.toString();
    }

    /** Whether the tags contain the wanted one. As in Consul, case does not matter. */
    public static boolean contain(List<String> tags, String wanted) {
        return tags.stream().anyMatch(wanted::equalsIgnoreCase);
    }
}
