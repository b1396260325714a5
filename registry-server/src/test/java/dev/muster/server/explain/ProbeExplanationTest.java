// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Explanation;
import dev.muster.v1.ExplanationReason;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProbeExplanationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        UP DOWN process_unready                              | process_unready
        UP process_hung DOWN                                 | process_hung
        DOWN process_unready process_hung                    | process_hung
        DOWN process_unready memory_error_without_restart    | process_unready
        DOWN process_unready DRAINING DOWN                   | process_unready
        DOWN process_unready UP DOWN                         |
        DOWN process_hung REMOVED DOWN                       |
        DOWN process_hung deployment_succeeded               |
        """)
    void onlyAReportAboutThePresentFailureIsQuoted(String history, String quoted) {
        assertThat(explain(history, "a", ExplanationReason.EXPLANATION_REASON_DOWN))
                .isEqualTo(quoted == null ? "text" : "text; its keeper last reported: " + quoted);
    }

    @Test
    void reportExplainsNoOtherInstanceAndNoOtherStatus() {
        assertThat(explain("process_hung", "b", ExplanationReason.EXPLANATION_REASON_DOWN))
                .isEqualTo("text");
        assertThat(explain("process_hung", "a", ExplanationReason.EXPLANATION_REASON_SERVING))
                .isEqualTo("text");
    }

    private static String explain(String history, String id, ExplanationReason reason) {
        List<Event> events = new ArrayList<>();
        for (String word : history.split(" ", -1)) {
            events.add(
                    0, event(word).setKey(InstanceKey.newBuilder().setId("a")).build());
        }
        Explanation plain = Explanation.newBuilder()
                .setId(id)
                .setReason(reason)
                .setExplanation("text")
                .build();
        return new ProbeExplanation(events).addTo(plain).getExplanation();
    }

    private static Event.Builder event(String word) {
        Event.Builder event = Event.newBuilder();
        return switch (word) {
            case "UP", "DOWN", "DRAINING" ->
                event.setType(EventType.EVENT_TYPE_INSTANCE_UPDATED).setStatus(Status.valueOf("STATUS_" + word));
            case "REMOVED" -> event.setType(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED);
            default ->
                event.setType(EventType.EVENT_TYPE_CLIENT)
                        .setKind(word)
                        .setCause(word + " [1970-01-01T00:00:00Z a.1 j#1]");
        };
    }
}
