// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import static dev.muster.support.ScriptedKubernetes.event;
import static dev.muster.support.ScriptedKubernetes.page;
import static dev.muster.support.ScriptedKubernetes.slice;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.InstanceStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ApiResponseParserTest {
    private static final String SLICE = slice("a", "orders", List.of("p1"));
    private static final String PAGE = page("", List.of(SLICE));

    private final List<Slice> slices = new ArrayList<>();

    @Test
    void onlyAWholeListIsAList() {
        for (String other : List.of(
                "",
                "{}",
                "[]",
                "<html>",
                PAGE.substring(0, PAGE.length() - 1),
                PAGE.replace("items", "rows"),
                PAGE.replace("EndpointSliceList", "Status"),
                PAGE.replace("\"7\"", "null"),
                PAGE.replace("8080", "1.5"),
                "{\"object\":".repeat(10_000))) {
            assertThatThrownBy(() -> ApiResponseParser.page(input(other), slices::add))
                    .isInstanceOf(KubernetesException.class)
                    .hasMessageContaining("unreadable answer");
        }
    }

    @Test
    void missingPartsHaveTheirDefaults() throws IOException {
        ApiResponseParser.page(
                input(page(
                        "",
                        List.of(
                                SLICE.replaceAll("true|false", "null"),
                                SLICE.replaceAll("\"endpoints.*", "\"endpoints\":null,\"ports\":null}")))),
                slices::add);

        assertThat(slices.get(0).targets()).map(Slice.Target::status).containsExactly(InstanceStatus.UP);
        assertThat(slices.get(1).targets()).isEmpty();
    }

    @Test
    void eachObjectIsLimitedButNotTheList() throws IOException {
        String half = " ".repeat(BoundedResponseStream.MAX_OBJECT_BYTES / 2);
        ApiResponseParser.page(input(page("", Collections.nCopies(3, half + SLICE))), slices::add);

        assertThat(slices).hasSize(3);
        assertThatThrownBy(() -> ApiResponseParser.page(input(half + half + PAGE), slices::add))
                .hasMessageContaining("an object of more than");
        assertThatThrownBy(() -> ApiResponseParser.events(input(half + half + SLICE), "1", slices::add))
                .hasMessageContaining("an object of more than");
        assertThatThrownBy(() -> ApiResponseParser.page(input("{\"ports\":[" + "{},".repeat(30_000)), slices::add))
                .hasMessageContaining("an array of more than");
    }

    @Test
    void watchEndsWithItsLastVersionOrItsError() throws IOException {
        String events = event("ADDED", SLICE)
                + event("DELETED", SLICE)
                + event("BOOKMARK", "{\"metadata\":{\"resourceVersion\":\"9\"}}");

        assertThat(ApiResponseParser.events(input(""), "1", slices::add)).isEqualTo("1");
        assertThat(ApiResponseParser.events(input(events), "1", slices::add)).isEqualTo("9");
        assertThat(slices).map(each -> each.service().service()).containsExactly("orders", "");
        assertThatThrownBy(() -> ApiResponseParser.events(
                        input(event("ERROR", "{\"code\":410,\"message\":\"old\"}")), "1", slices::add))
                .hasMessage("the API server answers 410: old");
    }

    private static InputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
