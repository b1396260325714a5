// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import static dev.muster.support.ScriptedKubernetes.event;
import static dev.muster.support.ScriptedKubernetes.page;
import static dev.muster.support.ScriptedKubernetes.slice;

import dev.muster.core.name.ServiceName;
import dev.muster.support.fuzz.Parser;
import dev.muster.sync.sites.KubernetesSettings;
import java.io.ByteArrayInputStream;
import java.util.List;

/** Gives the fuzz target in {@code probe} access to the way from an answer to instances. */
public final class AnswerParsers {
    private static final String SLICE = slice("a", "orders", List.of("p1", "p2"));
    private static final int MAX_BYTES = 64 * 1024;

    private AnswerParsers() {}

    public static Parser lists() {
        return Parser.ofBytes(
                        "slices",
                        bytes -> !ApiResponseParser.page(new ByteArrayInputStream(bytes), AnswerParsers::map)
                                .version()
                                .isEmpty())
                .refusingWith(KubernetesException.class)
                .upTo(MAX_BYTES)
                .samples(page("next", List.of(SLICE)));
    }

    public static Parser watches() {
        return Parser.ofBytes(
                        "slice-events",
                        bytes -> !ApiResponseParser.events(new ByteArrayInputStream(bytes), "1", AnswerParsers::map)
                                .isEmpty())
                .refusingWith(KubernetesException.class)
                .upTo(MAX_BYTES)
                .samples(event("ADDED", SLICE) + event("DELETED", SLICE));
    }

    private static void map(Slice slice) {
        var _ = ServicePods.of(
                new ServiceName("shop", "orders"), List.of(slice, slice), KubernetesSettings.Family.IPV4);
    }
}
