// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.convert.SystemdUnit.Directive;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reports the directives of the keeper's systemd unit that are harmless while keeper and units share one user, but
 * prevent a keeper that runs as root from starting its units as other users. The directives are interpreted as in
 * systemd.exec(5). Not thread-safe.
 */
final class SystemdRestrictionCheck {
    /** The drop-in with which {@code hosts.sh} makes the keeper root. */
    private static final String OWN_DROP_IN = "users.conf";

    private static final List<String> CAPABILITIES =
            List.of("CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_KILL", "CAP_SETGID", "CAP_SETUID");
    /**
     * Optional capabilities. Units start without them, but the keeper cannot examine the processes and files of other
     * users.
     */
    private static final List<String> USEFUL_CAPABILITIES = List.of("CAP_FOWNER", "CAP_SYS_PTRACE");

    private static final List<String> SYSTEM_CALLS = List.of("capset", "chown", "setgroups", "setresgid", "setresuid");

    /** The required system calls that each of systemd's system call sets contains. */
    private static final Map<String, List<String>> CALL_SETS = Map.of(
            "@chown", List.of("chown"),
            "@known", SYSTEM_CALLS,
            "@privileged", List.of("capset", "chown", "setgroups", "setresuid"),
            "@setuid", List.of("setgroups", "setresgid", "setresuid"),
            "@system-service", SYSTEM_CALLS);

    private static final Set<String> OFF = Set.of("0", "f", "false", "n", "no", "off");

    private final SystemdUnit unit;
    private final ConversionReport report;

    private SystemdRestrictionCheck(SystemdUnit unit, ConversionReport report) {
        this.unit = unit;
        this.report = report;
    }

    static void examine(KeeperStartupConfig start, Layout layout, ConversionReport report) {
        SystemdRestrictionCheck restrictions = new SystemdRestrictionCheck(start.unit(), report);
        restrictions.examineCapabilities();
        restrictions.examineSystemCalls();
        restrictions.examineUsers();
        restrictions.examineLaterDropIns();
        restrictions.examineWritablePaths(layout);
        if (!start.isRoot()) {
            restrictions.examineManagedDirectories();
            restrictions.notePrivateTmp();
        }
    }

    private void examineCapabilities() {
        List<String> all = Stream.concat(CAPABILITIES.stream(), USEFUL_CAPABILITIES.stream())
                .toList();
        Set<String> allowed = new HashSet<>(all);
        boolean isFirst = true;
        for (Directive line : unit.all("CapabilityBoundingSet")) {
            // An empty value allows none, and a single tilde allows all.
            boolean resets = line.value().isEmpty() || line.value().equals("~");
            apply(line, isFirst || resets, all, name -> List.of(name.toUpperCase(Locale.ROOT)), allowed);
            isFirst = line.value().equals("~");
        }
        requireAll("CapabilityBoundingSet", CAPABILITIES, allowed, String.join(" ", all));
        if (allowed.containsAll(CAPABILITIES) && !allowed.containsAll(all)) {
            report.note(
                    "warning: the keeper will not see the memory and the detached jobs of its units; add this line to its"
                            + " systemd unit: CapabilityBoundingSet=" + String.join(" ", USEFUL_CAPABILITIES));
        }
        refuse(
                unit.list("SecureBits").stream().filter(line -> line.words().contains("noroot")),
                "takes all capabilities from a keeper of root (expected: no 'noroot'); remove that word");
    }

    private void examineSystemCalls() {
        Set<String> allowed = new HashSet<>(SYSTEM_CALLS);
        boolean isFirst = true;
        for (Directive line : unit.list("SystemCallFilter")) {
            apply(line, isFirst, SYSTEM_CALLS, name -> CALL_SETS.getOrDefault(name, List.of(name)), allowed);
            isFirst = false;
        }
        requireAll("SystemCallFilter", SYSTEM_CALLS, allowed, "@chown @setuid capset");
    }

    /**
     * Applies one line of an allow list, or of a deny list if the line begins with a tilde. The first line also sets
     * the initial state: a deny list starts with everything allowed, and an allow list with nothing.
     */
    private static void apply(
            Directive line,
            boolean isFirst,
            List<String> all,
            Function<String, List<String>> members,
            Set<String> allowed) {
        boolean denies = line.value().startsWith("~");
        if (isFirst) {
            allowed.clear();
            allowed.addAll(denies ? all : List.of());
        }
        for (String word : QuotedWords.split(line.value().substring(denies ? 1 : 0))) {
            // A system call can have an error number after a colon.
            members.apply(word.replaceFirst(":.*", "")).forEach(denies ? allowed::remove : allowed::add);
        }
    }

    private void requireAll(String key, List<String> needed, Set<String> allowed, String addition) {
        List<String> missing =
                needed.stream().filter(Predicate.not(allowed::contains)).toList();
        if (!missing.isEmpty()) {
            refuse(
                    unit.all(key).stream().reduce((earlier, later) -> later).stream(),
                    "forbids " + String.join(" ", missing)
                            + " (expected: all that the keeper needs to run units as other"
                            + " users); add this line after it: " + key + "=" + addition);
        }
    }

    private void examineUsers() {
        refuse(
                Stream.of("DynamicUser", "PrivateUsers")
                        .flatMap(key -> unit.last(key).stream())
                        .filter(SystemdRestrictionCheck::isOn),
                "keeps the keeper from running units as other users (expected: no); remove that line");
    }

    /**
     * Reports systemd drop-ins that would override the drop-in that the conversion installs. They could, for example,
     * leave a root keeper without a default user.
     */
    private void examineLaterDropIns() {
        Stream<Directive> conflicting = Stream.of(
                        unit.last("User").filter(line -> !Layout.isRoot(line.value())).stream(),
                        unit.last("ExecStart").filter(line -> !line.value().contains("--default-user")).stream(),
                        unit.list("StateDirectory").stream())
                .flatMap(Function.identity());
        refuse(
                conflicting.filter(
                        line -> String.valueOf(line.file().getFileName()).compareTo(OWN_DROP_IN) > 0),
                "would override " + OWN_DROP_IN
                        + ", which gives the keeper its new user (expected: a file whose name sorts"
                        + " before that one); rename the file, and run: systemctl daemon-reload");
    }

    /**
     * Reports ProtectSystem=strict if the data directories would become read-only. StateDirectory makes them writable
     * before the conversion, but no longer afterwards.
     */
    private void examineWritablePaths(Layout layout) {
        List<Path> writable = unit.list("ReadWritePaths").stream()
                .flatMap(line -> line.words().stream())
                .map(word -> Path.of(word.replaceFirst("^[-+]+", "")))
                .toList();
        if (!Stream.of(layout.keeperData(), layout.nodeData())
                .allMatch(data -> writable.stream().anyMatch(data::startsWith))) {
            refuse(
                    unit.last("ProtectSystem").filter(line -> line.value().equals("strict")).stream(),
                    "would make the data of keeper and units read-only (expected: writable directories); add this line:"
                            + " ReadWritePaths=/var/lib /var/backups");
        }
    }

    private void examineManagedDirectories() {
        refuse(
                Stream.of("CacheDirectory", "LogsDirectory", "RuntimeDirectory")
                        .flatMap(key -> unit.list(key).stream()),
                "would give its directory to root, so that units cannot write there (expected: a directory that systemd"
                        + " does not manage); remove that line, create the directory with tmpfiles.d, and with ProtectSystem=strict add it to ReadWritePaths");
    }

    private void notePrivateTmp() {
        unit.last("PrivateTmp")
                .filter(SystemdRestrictionCheck::isOn)
                .ifPresent(
                        line -> report.note(
                                "warning: " + line + " makes systemd delete the /tmp of running units whenever"
                                        + " the keeper restarts, as it does now; restart the services afterwards, and better remove that line"));
    }

    private static boolean isOn(Directive line) {
        return !OFF.contains(line.value().toLowerCase(Locale.ROOT));
    }

    private void refuse(Stream<Directive> directives, String reason) {
        directives.forEach(directive -> report.problem(directive + " " + reason));
    }
}
