// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import dev.muster.config.system.SystemNames;
import dev.muster.reserved.ReservedNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The names and metadata keys under which health checkers register themselves: each is an instance of the service
 * {@code muster/checker.GROUP}. Only checkers whose instance is up run checks. Stateless.
 */
public final class CheckerNames {
    public static final String DEFAULT_GROUP = "default";

    /** The key in a checker's metadata for its {@link ServicePatterns}; absent for all services. */
    public static final String SERVICES = "services";
    /** The key in a checker's metadata for the networks and ports that it may probe. The value is for display, and may be truncated. */
    public static final String ALLOW = "allow";
    /** The key in a checker's metadata for the name of its host. */
    public static final String HOST = "host";

    /** The description of a valid group name, for error messages; see {@link #isGroup}. */
    public static final String GROUP_RULE = "1 to 63 of a-z, 0-9, '_' and '-', with a letter or digit at both ends";

    static final Pattern GROUP = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?");

    private static final String PREFIX = ReservedNames.CHECKER_PREFIX;

    private CheckerNames() {}

    /** Whether a group can have this name. */
    public static boolean isGroup(String name) {
        return GROUP.matcher(name).matches();
    }

    /** Returns the service of a group. */
    public static String service(String group) {
        return PREFIX + group;
    }

    /** Returns the checker group of a service {@code muster/checker.GROUP}; empty for any other service. */
    public static Optional<String> group(String namespace, String service) {
        return namespace.equals(SystemNames.NAMESPACE) && service.startsWith(PREFIX)
                ? Optional.of(service.substring(PREFIX.length()))
                : Optional.empty();
    }

    /** Returns the services whose checks the checker with this metadata runs. */
    public static ServicePatterns services(Map<String, String> metadata) {
        String patterns = metadata.getOrDefault(SERVICES, "");
        return patterns.isEmpty() ? ServicePatterns.ALL : new ServicePatterns(List.of(patterns.split(",", -1)));
    }
}
