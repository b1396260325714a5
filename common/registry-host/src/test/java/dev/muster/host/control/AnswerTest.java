// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a client reads answers, also those of earlier and later keepers. */
final class AnswerTest {
    @Test
    void omittedFieldsAreNeitherZeroNorFalse() {
        UnitList list = read(Request.Ps.PLAIN, "{'units': [{'unit': 'a', 'phase': 'ready', 'pid': null}]}");

        assertThat(list.shutDown()).isEmpty();
        assertThat(list.units()).containsExactly(new UnitStatusBuilder("a", "ready", "").build());
        assertThat(read(new Request.Cancel(), "{'said': 'a'}")).isEqualTo(new ControlAnswer("a"));
        assertThat(read(new Request.Progress("1", 0), "{'state': 'done'}").probing())
                .isEmpty();
    }

    @Test
    void fieldsAndValuesOfALaterReleaseAreAccepted() {
        assertThat(read(
                                Request.Ps.PLAIN,
                                "{'later': 1, 'units': [{'unit': 'a', 'phase': 'asleep', 'maintenance': 'soon', 'later': {}}]}")
                        .units())
                .containsExactly(new UnitStatusBuilder("a", "asleep", "").build());
        assertThat(read(new Request.Progress("1", 0), "{'state': 'queued'}").state())
                .isEqualTo(RolloutState.RUNNING);
    }

    /** Sets one field at a time, so that two fields of one type cannot be swapped unnoticed. */
    @Test
    void eachFieldOfAUnitHasTheNameOfItsComponent() throws ReflectiveOperationException {
        for (RecordComponent component : UnitStatus.class.getRecordComponents()) {
            String name = component.getName();
            String field = sampleField(name, component.getGenericType().getTypeName());
            UnitStatus status = read(Request.Ps.PLAIN, "{'units': [{" + field + "}]}")
                    .units()
                    .get(0);

            assertThat(component.getAccessor().invoke(status)).as(name).isNotIn("", Optional.empty());
            assertThat(status.toJson().toString()).contains(field.replace('\'', '"'));
            assertThat(new UnitStatusBuilder(status).build()).isEqualTo(status);
        }
    }

    private static String sampleField(String name, String type) {
        return switch (name) {
            case "instance" -> "'namespace':'n','service':'s','id':'i'";
            case "ports" -> "'ports':{'b':2,'a':1}";
            case "routes" -> "'routes':[{'route':'r','service':'s'}]";
            case "sizes" -> "'sizes':[{'option':'-Xmx1m','bytes':1,'origin':'grown'}]";
            case "second" -> "'second':{'role':'successor','pid':1,'phase':'ready','probe':'p'}";
            default -> "'" + name + "':" + (type.contains("Long") ? "0" : type.contains("Boolean") ? "false" : "'no'");
        };
    }

    @Test
    void refusalIsThrownAgainAtTheClient() {
        String answer =
                RefusalException.hasCopies("a", List.of("a-1", "a-2")).toJson().toString();

        assertThatExceptionOfType(RefusalException.class)
                .isThrownBy(() -> read(Request.Log.of("a"), answer))
                .withMessage("unit a has copies (expected: one of a-1, a-2)")
                .satisfies(refusal -> assertThat(refusal.copies()).containsExactly("a-1", "a-2"))
                .matches(refusal -> !refusal.isUnknownCommand());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'units': 1}",
                "{'units': [1]}",
                "{'units': [{'pid': 'x'}]}",
                "{'units': [{'wanted': 1}]}",
                "{'units': [{'note': []}]}"
            })
    void malformedAnswerIsAnError(String answer) {
        assertThatExceptionOfType(JsonParseException.class).isThrownBy(() -> read(Request.Ps.PLAIN, answer));
    }

    private static <A extends Answer> A read(Request<A> request, String answer) {
        return request.readAnswer(JsonParser.parseString(answer).getAsJsonObject());
    }
}
