// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.internal.v1.Command;
import dev.muster.support.Seeds;
import dev.muster.v1.Lane;
import dev.muster.v1.LaneState;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLanesResponse;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DrawingsTest extends FleetFixture {
    @Test
    void deploymentAndLossAppearInLanesAndStrips() {
        register(instance("web/2", "h1").setVersion("1"), 0);
        long lease = leased("h9", "web/10");
        pass(1);
        run(Command.newBuilder()
                .setUpdate(UpdateRequest.newBuilder().setKey(key("web/2")).setStatus(Status.STATUS_DRAINING)));
        pass(1);
        deregister("web/2");
        pass(1);
        register(instance("web/2", "h2").setVersion("2"), 0);
        pass(1);
        register(instance("web/2", "h2").setVersion("2"), 0);
        expire(lease);
        pass(1);
        acknowledge("web/10", 0);
        pass(1);

        assertThat(lanes("web").getLanesList())
                .extracting(FleetFixture::text)
                .containsExactly("0-1 UP 1@h1, 1-2 DRAINING 1@h1, 3-6 UP 2@h2", "0-4 UP @h9, 4-5 LOST @h9");
        assertThat(strip(3_600).getLowestList()).hasSize(60).endsWith(-1, 2, 1, 1, 2, 1, 1, 1);
        assertThat(strip(3_600).getLostList()).endsWith(0, 1, 0, 0);
        assertThat(strip(86_400).getLowestList()).endsWith(-1, 1);
        assertThat(strip(86_400).getHighestList()).endsWith(-1, 2);
    }

    @Test
    void whatHappenedBeforeTheWindowFillsIt() {
        long lease = leased("h", "web/1");
        leased("h", "web/2");
        pass(48 * 60);
        expire(lease);
        pass(120);

        assertThat(lanes("web").getLanesList())
                .extracting(FleetFixture::text)
                .containsExactly("2940-3000 LOST @h", "2940-3000 UP @h");
        assertThat(strip(3_600).getHighestList()).containsOnly(1);
        assertThat(strip(86_400).getLowestList()).startsWith(2).endsWith(1);
    }

    @Test
    void periodInThePastShowsNothingOfLaterChanges() {
        long lease = leased("h", "web/1");
        leased("h", "web/2");
        pass(58);
        expire(lease);
        pass(10);
        expire(leased("h", "web/later"));
        for (int i = 0; i <= LaneDrawing.MAX_SPANS; i++) {
            register(instance("web/2", "h").setVersion("v" + i), 0);
            now++;
        }

        ListLanesResponse past = lanesTo(START + 60 * MINUTE);

        assertThat(past.getLanesList())
                .extracting(FleetFixture::text)
                .containsExactly("0-58 UP @h, 58-60 LOST @h", "0-60 UP @h");
        assertThat(past.getStrip().getLowestList()).endsWith(2, 1, 1, 1);
        assertThat(past.getStrip().getLostList()).endsWith(0, 1, 0, 0);
        assertThat(lanesTo(Long.MAX_VALUE)).isEqualTo(lanes("web"));
        assertThat(lanesTo(1).getTotal()).isZero();
        assertThat(lanesTo(1).getKnownFromMillis()).isEqualTo(now - FleetHistory.DAY_MILLIS);
        assertThat(lanesTo(1).getStrip().getHighestList()).containsOnly(-1);
        assertThatThrownBy(() -> lanesTo(-1)).hasMessageContaining("to_millis");
    }

    @Test
    void cutLaneTellsItsTotal() {
        for (int i = 0; i <= LaneDrawing.MAX_SPANS; i++) {
            register(instance("web/1", "h").setVersion("v" + i), 0);
            now++;
        }

        Lane lane = lanes("web").getLanes(0);

        assertThat(lane.getSpansTotal()).isEqualTo(LaneDrawing.MAX_SPANS + 1);
        assertThat(lane.getSpans(0).getVersion()).isEqualTo("v1");
    }

    @Test
    void drawingsAgreeWithWhatLookupsReturnedAfterRandomChanges() {
        Random random = new Random(Seeds.of("test.seed"));
        register(instance("web/steady", "h"), 0);
        List<Integer> serving = new ArrayList<>();
        for (int minute = 0; minute < 60; minute++) {
            pass(1);
            random.ints(random.nextInt(4), 0, 12).forEach(choice -> change("web/" + choice % 3, choice / 3));
            serving.add(Objects.requireNonNull(replica.state().catalog().service("", "web"))
                    .serving());
            assertThat(summary().getCounts().getServing()).isEqualTo(serving.get(minute));
        }
        now++;

        assertThat(strip(3_600).getLowestList()).isEqualTo(serving);
        assertThat(strip(3_600).getHighestList()).isEqualTo(serving);
        ListLanesResponse lanes = lanes("web");
        for (int minute = 0; minute < 60; minute++) {
            long time = START + (minute + 1) * MINUTE;
            assertThat(lanes.getLanesList().stream().flatMap(lane -> lane.getSpansList().stream()))
                    .filteredOn(span -> span.getState() == LaneState.LANE_STATE_UP
                            && span.getFromMillis() <= time
                            && time < span.getToMillis())
                    .hasSize(serving.get(minute));
        }
        fleet = newFleet();
        assertThat(lanes("web")).as("read at once").isEqualTo(lanes);
    }

    private void change(String name, int kind) {
        long lease = leased("h", name);
        switch (kind) {
            case 0 -> expire(lease);
            case 1 -> deregister(name);
            case 2 ->
                run(Command.newBuilder()
                        .setUpdate(UpdateRequest.newBuilder().setKey(key(name)).setStatus(Status.STATUS_DOWN)));
            default ->
                run(Command.newBuilder()
                        .setUpdate(UpdateRequest.newBuilder().setKey(key(name)).setWeight(5)));
        }
    }

    private ListLanesResponse lanesTo(long millis) {
        ListLanesRequest.Builder request = ListLanesRequest.newBuilder().setService("web");
        return read(view -> LaneList.answer(view, request.setToMillis(millis).build()));
    }
}
