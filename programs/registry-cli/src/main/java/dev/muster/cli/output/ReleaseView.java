// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.host.control.ReleaseList;
import java.util.List;

/** Formats the releases of a manifest as table rows. Stateless. */
public final class ReleaseView {
    /** The table columns. {@code hosts.sh} reads the first two. */
    private static final Columns<ReleaseList.Entry> COLUMNS = Columns.<ReleaseList.Entry>none()
            .text("RELEASE", ReleaseList.Entry::release)
            .text("STATE", ReleaseList.Entry::state)
            .text("TIME", release -> UnitView.moment(release.atMillis()))
            .text("VERSION", ReleaseList.Entry::version)
            .text("CAUSE", ReleaseList.Entry::cause);

    /** The columns for a terminal. Only these have the additional columns, because the output for scripts must not change. */
    private static final Columns<ReleaseList.Entry> FOR_PEOPLE = COLUMNS.optionalText(
                    "LABEL", release -> release.attribution().label())
            .optionalText("DEPLOYED BY", release -> release.attribution().by());

    private ReleaseView() {}

    /** Prints an answer of the keeper. {@code json} is that answer as it has arrived. */
    public static void print(String unit, ReleaseList answer, JsonObject json, Output output) {
        List<ReleaseList.Entry> releases = answer.releases();
        output.list(output.isTableOnTerminal() ? FOR_PEOPLE : COLUMNS, releases, () -> json);
        if (releases.isEmpty()) {
            output.printMessage("the keeper knows no release of " + unit + "; 'muster keeper ps' lists its units");
        } else if (answer.previous().isPresent() && output.isTable()) {
            output.printMessage("a rollback returns to " + answer.previous().get());
        }
    }
}
