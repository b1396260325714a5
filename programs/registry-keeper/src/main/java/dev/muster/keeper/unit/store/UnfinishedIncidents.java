// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.store;

import dev.muster.config.FileProblem;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repairs the incident journal after a keeper has exited at an arbitrary point. Stateless. */
public final class UnfinishedIncidents {
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedIncidents.class);

    private UnfinishedIncidents() {}

    /**
     * Appends the incidents that are in the state files of units but missing from the journal. Then appends the outcome
     * INTERRUPTED for each incident that has a start but no outcome, unless this keeper will continue its replacement
     * or deployment.
     *
     * @param folder the directory of the unit files
     */
    public static void settle(IncidentJournal journal, Path folder) throws IOException {
        Map<String, UnitFile.Content> files = new TreeMap<>();
        UnitFile.unitsIn(folder).forEach(unit -> files.put(unit, UnitFile.peek(folder, unit)));
        for (Incident incident :
                missing(journal.newest(Integer.MAX_VALUE, each -> true), files, System.currentTimeMillis())) {
            try {
                journal.append(incident);
            } catch (IOException e) {
                // Continue anyway: the units need their keeper even if its disk is full.
                LOG.error("cannot append the incident {} to the journal: {}", incident.id(), FileProblem.reason(e));
            }
        }
    }

    public static List<Incident> missing(List<Incident> journal, Map<String, UnitFile.Content> files, long nowMillis) {
        List<Incident> missing = new ArrayList<>();
        Set<String> continued = new HashSet<>();
        files.forEach((unit, file) -> {
            Stream.ofNullable(file.incidents())
                    .flatMap(List::stream)
                    .filter(decided -> journal.stream().noneMatch(written -> isSame(decided, written)))
                    .forEach(missing::add);
            Optional.ofNullable(file.replacement())
                    .map(Replacement.Stored::incident)
                    .ifPresent(incident -> continued.add(unit + "." + incident.name()));
            file.deployment().ifPresent(deployment -> continued.add(unit + "." + deployment.name()));
        });
        Map<String, Incident> open = new LinkedHashMap<>();
        Stream.concat(journal.stream(), missing.stream()).forEach(incident -> {
            Optional<IncidentType> type = IncidentType.of(incident.type());
            if (type.filter(IncidentType::isBefore).isPresent()) {
                open.put(incident.id(), incident);
            } else if (type.filter(IncidentType::isOutcome).isPresent()) {
                open.remove(incident.id());
            }
        });
        open.keySet().removeAll(continued);
        open.values()
                .forEach(before -> missing.add(new Incident(
                        0,
                        before.id(),
                        nowMillis,
                        IncidentType.INTERRUPTED.name(),
                        before.unit(),
                        before.namespace(),
                        before.service(),
                        before.instance(),
                        "the keeper ended before the outcome was known")));
        return missing;
    }

    private static boolean isSame(Incident one, Incident other) {
        return one.id().equals(other.id()) && one.type().equals(other.type()) && one.atMillis() == other.atMillis();
    }
}
