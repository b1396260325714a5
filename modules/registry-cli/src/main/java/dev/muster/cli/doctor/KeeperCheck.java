// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import com.google.gson.JsonObject;
import dev.muster.cli.output.UnitView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports what the keeper of this host knows: units that do not run or are not listed, and a registry that it cannot reach. */
record KeeperCheck(Installation.Keeper keeper) implements DoctorCheck {
    private static final String SUBJECT = "keeper";

    @Override
    public List<Finding> run() {
        Optional<JsonObject> state;
        try {
            state = keeper.state();
        } catch (IOException e) {
            return List.of(Finding.warning(
                    SUBJECT,
                    "the keeper of this host could not be asked: " + e.getMessage(),
                    "run this as root, and start the keeper if it does not run"));
        }
        return state.map(KeeperCheck::findings).orElse(List.of());
    }

    private static List<Finding> findings(JsonObject state) {
        List<Finding> findings = new ArrayList<>();
        String registry = UnitView.registry(state);
        if (!registry.isEmpty()) {
            findings.add(Finding.ofMessage(
                    Severity.PROBLEM,
                    SUBJECT,
                    "the keeper of this host reports: " + registry,
                    "see 'muster keeper ps'"));
        }
        if (state.has("exposure")) {
            findings.add(Finding.ofMessage(
                    Severity.NOTE, SUBJECT, UnitView.text(state, "exposure"), "run 'hosts.sh setup'"));
        }
        for (JsonObject unit : UnitView.units(state)) {
            String name = UnitView.text(unit, "unit");
            growth(unit, name).ifPresent(findings::add);
            if (UnitView.text(unit, "undefined").equals("true")) {
                findings.add(Finding.note(
                        SUBJECT,
                        "the keeper still has the unit " + name + ", which no manifest defines",
                        "remove it with 'muster keeper apply --prune'"));
            }
            String note = UnitView.text(unit, "note");
            if (UnitView.text(unit, "unsaved").equals("true")) {
                findings.add(Finding.warning(
                        SUBJECT,
                        "the unit " + name + " of the keeper: " + note,
                        "free or repair the disk of the keeper's data directory"));
            } else if (!note.isEmpty() && !UnitView.text(unit, "wanted").equals("false")) {
                findings.add(Finding.warning(
                        SUBJECT,
                        "the unit " + name + " of the keeper is in the phase " + UnitView.text(unit, "phase") + ": "
                                + note,
                        unit.has("external")
                                ? "look at that program"
                                : "see 'muster keeper ps' and 'muster keeper logs " + name + "'"));
            }
        }
        return findings;
    }

    /** Only a note, because the unit serves. */
    private static Optional<Finding> growth(JsonObject unit, String name) {
        if (!unit.has("sizes")) {
            return Optional.empty();
        }
        return UnitView.objects(unit, "sizes").stream()
                .filter(size -> UnitView.text(size, "origin").equals("grown"))
                .map(size -> UnitView.text(size, "option"))
                .reduce((first, second) -> first + " " + second)
                .map(options -> Finding.note(
                        SUBJECT,
                        "the unit " + name + " was replaced for lack of memory, and now runs with " + options,
                        "find the cause with 'muster keeper incidents --unit " + name
                                + "', then run 'muster keeper reset-memory " + name + "'"));
    }
}
