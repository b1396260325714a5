// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.problem;

/** The values of {@link dev.muster.v1.Problem#getCause}. A notifier sends one message for all problems with the same cause. */
public final class Causes {
    /** The cause of problems with the nodes of the registry or their hosts. A notifier also uses it when the registry does not answer. */
    public static final String REGISTRY = "registry";

    public static final String ACCESS = "access";
    public static final String EXPIRY = "expiry";
    public static final String BACKUP = "backup";
    public static final String NOTIFIER = "notifier";

    private Causes() {}

    public static String host(String name) {
        return "host:" + name;
    }

    /** Returns the cause that is shared by the problems of all units of this manifest, on all hosts. */
    public static String manifest(String name) {
        return "manifest:" + name;
    }

    public static String service(String name) {
        return "service:" + name;
    }
}
