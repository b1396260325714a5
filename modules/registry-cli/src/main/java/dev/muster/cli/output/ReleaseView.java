// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import java.util.List;

/** Formats the releases of a manifest as table rows. The input is the JSON answer of the keeper. Stateless. */
public final class ReleaseView {
    /** {@code hosts.sh} reads the first two. */
    private static final Columns<JsonObject> COLUMNS = Columns.<JsonObject>none()
            .text("RELEASE", release -> UnitView.text(release, "release"))
            .text("STATE", release -> UnitView.text(release, "state"))
            .text("TIME", release -> UnitView.moment(release, "atMillis"))
            .text("VERSION", release -> UnitView.text(release, "version"))
            .text("CAUSE", release -> UnitView.text(release, "cause"));

    private ReleaseView() {}

    public static void print(String unit, JsonObject answer, Output output) {
        List<JsonObject> releases = UnitView.objects(answer, "releases");
        output.list(COLUMNS, releases, () -> answer);
        if (releases.isEmpty()) {
            output.printMessage("the keeper knows no release of " + unit + "; 'muster keeper ps' lists its units");
        } else if (answer.has("previous") && output.isTable()) {
            output.printMessage("a rollback returns to " + UnitView.text(answer, "previous"));
        }
    }
}
