// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The programs that a host needs, each with its package on Debian and on Red Hat. */
public enum Prerequisite {
    JAVA("openjdk-25-jre-headless", "java-25-openjdk-headless"),
    CHMOD("coreutils", "coreutils"),
    CHOWN("coreutils", "coreutils"),
    FIND("findutils", "findutils"),
    FLOCK("util-linux", "util-linux"),
    GETENT("libc-bin", "glibc-common"),
    HEAD("coreutils", "coreutils"),
    RUNUSER("util-linux", "util-linux"),
    /** Only a keeper that runs as root needs it. */
    SETPRIV("util-linux", "util-linux"),
    TAR("tar", "tar"),
    USERADD("passwd", "shadow-utils");

    private static final String WITHOUT_JAVA_PACKAGE =
            ". Debian 12 has no package of JDK 25: unpack one as /opt/jdk-25,"
                    + " and run \"chown -R root: /opt/jdk-25 && chmod -R go-w /opt/jdk-25\"";

    private final String debian;
    private final String redHat;

    Prerequisite(String debian, String redHat) {
        this.debian = debian;
        this.redHat = redHat;
    }

    public String program() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the programs that must be on the path of root. The JDK can be elsewhere. */
    public static List<String> programs(boolean forSeparateUsers) {
        return Stream.of(values())
                .filter(each -> each != JAVA && (forSeparateUsers || each != SETPRIV))
                .map(Prerequisite::program)
                .toList();
    }

    /** Returns the message for a host that lacks these programs, with the commands that install them all. */
    public static String problem(List<String> missing) {
        List<Prerequisite> known = Stream.of(values())
                .filter(each -> missing.contains(each.program()))
                .toList();
        String problem = (missing.size() == 1
                        ? "the program " + missing.get(0) + " is"
                        : "the programs " + String.join(", ", missing) + " are")
                + " missing (expected: on the path of root)";
        return known.isEmpty()
                ? problem
                : problem + "; run \"apt install " + packages(known, each -> each.debian)
                        + "\" on Debian and Ubuntu, or \"dnf install " + packages(known, each -> each.redHat)
                        + "\" on Red Hat" + (known.contains(JAVA) ? WITHOUT_JAVA_PACKAGE : "");
    }

    private static String packages(List<Prerequisite> programs, Function<Prerequisite, String> name) {
        return programs.stream().map(name).distinct().collect(Collectors.joining(" "));
    }
}
