// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** How facts become the input of the planner. */
final class PlanningTest {
    /** For the name alpha and the address fd77::1. */
    private static final String CERTIFICATE = """
            MIIBYDCCAQegAwIBAgIURhpmvkG/0wMpFo+aRkPC8ztuv7gwCgYIKoZIzj0EAwIw
            DTELMAkGA1UEAwwCbjEwHhcNMjYxMjI2MTkyMTU5WhcNMjYxMjI3MTkyMTU5WjAN
            MQswCQYDVQQDDAJuMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABLeFYWZxK5wc
            a1C2OMs/SiBxyor6KyjSjSRgUjQCFB1LWxRQrkoOgZeNU2+MqMAhZ0mAn6y0AsiC
            /nenM+dh2JmjRTBDMCIGA1UdEQQbMBmCBWFscGhhhxD9dwAAAAAAAAAAAAAAAAAB
            MB0GA1UdDgQWBBR3xzmptk58/4Oos1I9BA7sllkE9TAKBggqhkjOPQQDAgNHADBE
            AiAWesDPK6R6FxotIirOGFVXTAsYmHkB5aneOkqGgi7VyAIgdxjMNK7wN57tUn9e
            7tnT05VhFbOO9BA3SrIU0g1BVqI=
            """.replace("\n", "");

    @Test
    void factsAreKeptByTopicAndHost() {
        Planning planning =
                new Planning(List.of("path /my keys", "certificate n1 " + CERTIFICATE, "certificate damaged !!"));
        planning.request(List.of("command drop-old", "hosts ops@alpha beta", "insecure ", "at-once yes"));
        planning.answered(AnswerTopic.SURVEY, "ops@alpha", List.of("member n1=alpha:7440 ", "insecure yes"));
        planning.failed(AnswerTopic.SURVEY, "beta", List.of());

        PlannerInput input = planning.input();

        assertThat(input.request().command()).isEqualTo(Command.DROP_OLD);
        assertThat(input.request().hosts()).containsExactly("ops@alpha", "beta");
        assertThat(input.request().insecure()).isFalse();
        assertThat(input.request().atOnce()).isTrue();
        assertThat(input.folder().path()).isEqualTo("/my keys");
        assertThat(input.folder().nodes()).containsOnlyKeys("n1");
        assertThat(List.of("alpha", "fd77::1")).allMatch(place -> input.folder().certifies("n1", place));
        assertThat(input.folder().certifies("n1", "fd77::2")).isFalse();
        assertThat(new Host("alpha", input.about(AnswerTopic.SURVEY).getOrDefault("ops@alpha", Facts.NONE))
                        .peers()
                        .members())
                .containsExactly(new PeerEntry("n1", "alpha:7440", ""));
        assertThat(input.about(AnswerTopic.SURVEY)
                        .getOrDefault("beta", Facts.NONE)
                        .has("error"))
                .isTrue();
    }
}
