// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The texts that the planner and the script exchange. */
final class ScriptFormatTest {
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
    void factsAreReadByTopicAndHost() {
        Input input = Input.parse("""
                folder - path /my keys
                folder - certificate n1 %s
                folder - certificate damaged !!
                survey ops@alpha member n1=alpha:7440\s
                survey ops@alpha problem a\rrequest - insecure yes
                request - command drop-old
                request - hosts ops@alpha beta
                request - insecure\s
                request - at-once yes
                """.formatted(CERTIFICATE));

        assertThat(input.request().command()).isEqualTo(Command.DROP_OLD);
        assertThat(input.request().hosts()).containsExactly("ops@alpha", "beta");
        assertThat(input.request().insecure()).isFalse();
        assertThat(input.request().atOnce()).isTrue();
        assertThat(input.folder().path()).isEqualTo("/my keys");
        assertThat(input.folder().nodes()).containsOnlyKeys("n1");
        assertThat(List.of("alpha", "fd77::1")).allMatch(place -> input.folder().certifies("n1", place));
        assertThat(input.folder().certifies("n1", "fd77::2")).isFalse();
        assertThat(new Host("alpha", input.about(Topic.SURVEY).getOrDefault("ops@alpha", Facts.NONE))
                        .peers()
                        .members())
                .containsExactly(new PeerEntry("n1", "alpha:7440", ""));
    }

    @Test
    void textOfAHostCannotBecomeAStep() {
        assertThat(new HostStep(StepKind.SAY, List.of(), List.of("a\nstop\talpha")).line())
                .isEqualTo("step_say\t-\ta\013stop alpha");
    }

    @Test
    void scriptHasAFunctionForEachActionAndNoOther() throws IOException {
        String script = Files.readString(Path.of("../../deploy/hosts/steps.sh"))
                + Files.readString(Path.of("../../deploy/hosts/release-steps.sh"));

        assertThat(Pattern.compile("(?m)^step_(\\w+)\\(\\)")
                        .matcher(script)
                        .results()
                        .map(function -> function.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(StepKind.values()).map(HostStep::word).toList());
    }
}
