// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.name;

import dev.muster.reserved.ReservedNames;

/**
 * The name of a service, with an explicit namespace. Ordered by namespace, then by service. Immutable.
 *
 * @param namespace never empty for an existing service; an empty one is lower than all others
 * @param service the name of the service within the namespace
 */
public record ServiceName(String namespace, String service) implements Comparable<ServiceName> {
    /** The namespace of a request that contains none. */
    public static final String DEFAULT_NAMESPACE = "default";

    /** The namespace whose services are locks. */
    public static final String LOCKS_NAMESPACE = "locks";

    /** The namespace in which keepers, checkers, mirrors and backups register. */
    public static final String SYSTEM_NAMESPACE = ReservedNames.NAMESPACE;

    /**
     * Normalizes the name of a request: an empty namespace means the default one, and the service is converted to lower
     * case.
     */
    public static ServiceName of(String namespace, String service) {
        return new ServiceName(namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace, lowerCase(service));
    }

    /** Converts the letters A to Z to lower case, which is the stored form of a service name. */
    public static String lowerCase(String service) {
        for (int i = 0; i < service.length(); i++) {
            if (isUpperCase(service.charAt(i))) {
                return lowerCaseFrom(i, service);
            }
        }
        return service;
    }

    private static String lowerCaseFrom(int first, String service) {
        char[] chars = service.toCharArray();
        for (int i = first; i < chars.length; i++) {
            if (isUpperCase(chars[i])) {
                chars[i] = (char) (chars[i] + 'a' - 'A');
            }
        }
        return new String(chars);
    }

    private static boolean isUpperCase(char c) {
        return c >= 'A' && c <= 'Z';
    }

    @Override
    public int compareTo(ServiceName other) {
        int order = namespace.compareTo(other.namespace);
        return order != 0 ? order : service.compareTo(other.service);
    }

    /**
     * Written by hand: the generated method of a record is slower, and every search in a map calls this one at each
     * step.
     */
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof ServiceName name
                        && service.equals(name.service)
                        && namespace.equals(name.namespace));
    }

    @Override
    public int hashCode() {
        return 31 * namespace.hashCode() + service.hashCode();
    }

    @Override
    public String toString() {
        return namespace + "/" + service;
    }
}
