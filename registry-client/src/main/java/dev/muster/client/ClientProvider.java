// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.ServiceLoader;

/**
 * Creates clients. {@link ServiceLoader} finds the implementation, so this package does not depend on it. Applications
 * do not use this interface, but a build that repackages or merges jars must keep its entry in
 * {@code META-INF/services}. Stateless.
 */
public interface ClientProvider {
    /** Creates a client. Does not wait for the registry. */
    MusterClient connect(ClientOptions options);

    /** Like {@link #connect(ClientOptions)}, with {@linkplain MusterClient.Builder#crashDetection crash detection} if the provider has it. */
    default MusterClient connectWithCrashDetection(ClientOptions options) {
        return connect(options);
    }

    /**
     * Returns the provider on the class path.
     *
     * @throws IllegalStateException if there is none
     */
    static ClientProvider load() {
        return ServiceLoader.load(ClientProvider.class, ClientProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + ClientProvider.class.getName()
                        + " on the class path (expected: the one in registry-client; when jars are merged, merge"
                        + " META-INF/services as well)"));
    }
}
