// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The calls to one API server. None blocks. Each fails with a {@link KubernetesException}, which a receiver may throw, too. The caller limits the
 * time of a call by cancelling its future. Receivers run on any thread.
 */
public interface KubernetesApi {
    /** Stands for all namespaces. */
    String EVERYWHERE = "";

    /** After this time the server should end a watch. */
    int WATCH_SECONDS = 30;

    /**
     * Passes all EndpointSlices with the labels that the site selects to {@code receiver}, and returns the resource
     * version of the list. If the call fails, the slices passed on so far are incomplete.
     */
    CompletableFuture<String> list(String namespace, Consumer<Slice> receiver);

    /** Passes on the slices that change or are {@linkplain Slice#deleted deleted} after a version, and returns the version for the next watch. */
    CompletableFuture<String> watch(String namespace, String version, Runnable accepted, Consumer<Slice> receiver);

    /**
     * Returns whether there is any EndpointSlice, whatever its labels. This serves as a health probe, because the API
     * server cannot answer it without reading its store (etcd).
     */
    CompletableFuture<Boolean> probe(String namespace);
}
