// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.ServiceInstance;
import dev.muster.config.site.MirrorNames;
import dev.muster.reserved.ReservedNames;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The service file or mirror that maintains an instance. Ownership keeps writers from changing each other's instances by accident; it is
 * not access control. Immutable.
 *
 * @param text the value of the owner entry in the instance's metadata, such as {@code file:databases}
 */
public record Owner(String text) {
    public static final String METADATA_KEY = MirrorNames.OWNER_KEY;

    private static final String FILE = "file:";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");

    /**
     * Returns the owner that a file names.
     *
     * @throws IllegalArgumentException with the expected form, if the name is faulty
     */
    public static Owner ofFile(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("1 to 63 of a-z, 0-9, '.', '_', '-', beginning with a letter or digit");
        }
        return new Owner(FILE + name);
    }

    /** Returns the owner of a listed instance, if it has one. */
    public static Optional<Owner> of(ServiceInstance instance) {
        return Optional.ofNullable(instance.metadata().get(METADATA_KEY)).map(Owner::new);
    }

    /**
     * Whether a listed instance was registered by the program that it represents: it has a lease, or comes from a Consul client. The
     * second test is needed because an instance of a Consul client has no lease if Muster's checkers run its health check.
     */
    public static boolean isItsProgram(ServiceInstance instance) {
        return instance.listing().lease() != 0 || instance.metadata().containsKey(ReservedNames.CONSUL);
    }

    /** Returns the name of this owner in files; empty if no file can name it. */
    public Optional<String> nameInFiles() {
        return text.startsWith(FILE)
                ? Optional.of(text.substring(FILE.length())).filter(NAME.asMatchPredicate())
                : Optional.empty();
    }

    @Override
    public String toString() {
        return text;
    }
}
