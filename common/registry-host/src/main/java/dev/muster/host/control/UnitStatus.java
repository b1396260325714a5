// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The status of one unit. An Optional is empty if the field does not apply to the unit, or if the keeper is too old to report it. A unit
 * with an invalid manifest has only a name, a phase and a {@code note}. An empty text means that there is nothing to report.
 * {@link UnitStatusBuilder} creates one.
 *
 * @param unit the name
 * @param kind {@code service} or {@code technical}
 * @param wanted false if an operator has stopped the unit
 * @param phase see {@link UnitPhase}
 * @param pid the id of the serving process; 0 if there is none
 * @param sinceMillis when the phase began, in epoch milliseconds
 * @param starts the sequence number of the last start
 * @param restarts the number of restarts that count against the restart budget
 * @param pausedUntilMillis the end of a pause, in epoch milliseconds; 0 if there is none
 * @param note a message about a problem that needs an operator's attention
 * @param ports the ports by endpoint; a unit that is down keeps its last ones
 * @param routes the routes of a proxy
 * @param end a message if the process was killed because it did not exit within its grace period
 * @param changed whether the manifest has changes that apply at the next start
 * @param withheld whether the unit keeps its former manifest after an incomplete deployment
 * @param preparing whether the command {@code before} runs
 * @param unwatched a message about what limits the keeper's detection of memory errors in this unit
 * @param probe why a probe of the serving process fails
 * @param memoryIncident the id of a memory incident after which the process keeps serving
 * @param memoryLimitBytes {@code memory.limit} of the manifest
 * @param capHasNoEffect whether the manifest has {@code memory.cap}, but the keeper sees no JVM
 * @param sizes the heap of a JVM, and each size that has grown
 * @param second the other process during a replacement
 * @param instance the key with which the unit is registered
 * @param probeWarning warnings about the probes
 * @param deployment the progress of a running deployment
 * @param announcing whether the unit has just become ready, and the registry has not confirmed that yet
 * @param external true if something else starts the program
 * @param version the version in the deployed manifest
 * @param undefined whether no valid manifest defines the unit any more
 * @param unsaved whether the keeper cannot write the state of the unit
 * @param maintenance whether its instance is in maintenance; only on request
 * @param memoryBytes the resident memory, or 0 if the measurement has failed; only on request
 */
public record UnitStatus(
        String unit,
        Optional<String> kind,
        Optional<Boolean> wanted,
        String phase,
        Optional<Long> pid,
        Optional<Long> sinceMillis,
        Optional<Long> starts,
        Optional<Long> restarts,
        Optional<Long> pausedUntilMillis,
        String note,
        Optional<Map<String, Integer>> ports,
        Optional<List<Route>> routes,
        Optional<String> end,
        Optional<Boolean> changed,
        Optional<Boolean> withheld,
        Optional<Boolean> preparing,
        Optional<String> unwatched,
        Optional<String> probe,
        Optional<String> memoryIncident,
        Optional<Long> memoryLimitBytes,
        Optional<Boolean> capHasNoEffect,
        Optional<List<Size>> sizes,
        Optional<SecondProcess> second,
        Optional<Instance> instance,
        Optional<String> probeWarning,
        Optional<String> deployment,
        Optional<Boolean> announcing,
        Optional<Boolean> external,
        Optional<String> version,
        Optional<Boolean> undefined,
        Optional<Boolean> unsaved,
        Optional<Maintenance> maintenance,
        Optional<Long> memoryBytes) {

    static UnitStatus read(AnswerFieldReader in) {
        return new UnitStatus(
                in.text(Field.UNIT),
                in.optionalText(Field.KIND),
                in.flag(Field.WANTED),
                in.text(Field.PHASE),
                in.number(Field.PID),
                in.number(Field.SINCE_MILLIS),
                in.number(Field.STARTS),
                in.number(Field.RESTARTS),
                in.number(Field.PAUSED_UNTIL_MILLIS),
                in.text(Field.NOTE),
                in.integerMap(Field.PORTS),
                in.optionalArray(Field.ROUTES, Route::read),
                in.optionalText(Field.END),
                in.flag(Field.CHANGED),
                in.flag(Field.WITHHELD),
                in.flag(Field.PREPARING),
                in.optionalText(Field.UNWATCHED),
                in.optionalText(Field.PROBE),
                in.optionalText(Field.MEMORY_INCIDENT),
                in.number(Field.MEMORY_LIMIT_BYTES),
                in.flag(Field.CAP_HAS_NO_EFFECT),
                in.optionalArray(Field.SIZES, Size::read),
                in.object(Field.SECOND, SecondProcess::read),
                Instance.read(in),
                in.optionalText(Field.PROBE_WARNING),
                in.optionalText(Field.DEPLOYMENT),
                in.flag(Field.ANNOUNCING),
                in.flag(Field.EXTERNAL),
                in.optionalText(Field.VERSION),
                in.flag(Field.UNDEFINED),
                in.flag(Field.UNSAVED),
                Maintenance.read(in),
                in.number(Field.MEMORY_BYTES));
    }

    JsonObject toJson() {
        FieldWriter out = new FieldWriter();
        out.text(Field.UNIT, unit);
        out.text(Field.KIND, kind);
        out.flag(Field.WANTED, wanted);
        out.text(Field.PHASE, phase);
        out.number(Field.PID, pid);
        out.number(Field.SINCE_MILLIS, sinceMillis);
        out.number(Field.STARTS, starts);
        out.number(Field.RESTARTS, restarts);
        out.number(Field.PAUSED_UNTIL_MILLIS, pausedUntilMillis);
        out.text(Field.NOTE, note);
        ports.ifPresent(value -> out.map(Field.PORTS, value, JsonPrimitive::new));
        routes.ifPresent(value -> out.array(Field.ROUTES, value, Route::toJson));
        out.text(Field.END, end);
        out.flag(Field.CHANGED, changed);
        out.flag(Field.WITHHELD, withheld);
        out.flag(Field.PREPARING, preparing);
        out.text(Field.UNWATCHED, unwatched);
        out.text(Field.PROBE, probe);
        out.text(Field.MEMORY_INCIDENT, memoryIncident);
        out.number(Field.MEMORY_LIMIT_BYTES, memoryLimitBytes);
        out.flag(Field.CAP_HAS_NO_EFFECT, capHasNoEffect);
        sizes.ifPresent(value -> out.array(Field.SIZES, value, Size::toJson));
        second.ifPresent(value -> out.add(Field.SECOND, value.toJson()));
        instance.ifPresent(value -> value.addTo(out));
        out.text(Field.PROBE_WARNING, probeWarning);
        out.text(Field.DEPLOYMENT, deployment);
        out.flag(Field.ANNOUNCING, announcing);
        out.flag(Field.EXTERNAL, external);
        out.text(Field.VERSION, version);
        out.flag(Field.UNDEFINED, undefined);
        out.flag(Field.UNSAVED, unsaved);
        maintenance.ifPresent(value -> out.text(Field.MAINTENANCE, value.text()));
        out.number(Field.MEMORY_BYTES, memoryBytes);
        return out.toJson();
    }

    /**
     * A route of a proxy.
     *
     * @param ageMillis the time since the registry last confirmed it; empty if it never has
     */
    public record Route(String route, String service, Optional<Long> ageMillis) {
        static Route read(AnswerFieldReader in) {
            return new Route(in.text(Field.ROUTE), in.text(Field.SERVICE), in.number(Field.AGE_MILLIS));
        }

        JsonObject toJson() {
            return new FieldWriter()
                    .text(Field.ROUTE, route)
                    .text(Field.SERVICE, service)
                    .number(Field.AGE_MILLIS, ageMillis)
                    .toJson();
        }
    }

    /**
     * A memory size of a JVM.
     *
     * @param option the option that sets it, such as {@code -Xmx256m}
     * @param origin where the size comes from, in words
     */
    public record Size(String option, Optional<Long> bytes, String origin) {
        /** The value of {@code origin} for a size that the keeper has increased after a memory error, and that stays in force. */
        public static final String GROWN = "grown";

        static Size read(AnswerFieldReader in) {
            return new Size(in.text(Field.OPTION), in.number(Field.BYTES), in.text(Field.ORIGIN));
        }

        JsonObject toJson() {
            return new FieldWriter()
                    .text(Field.OPTION, option)
                    .number(Field.BYTES, bytes)
                    .text(Field.ORIGIN, origin)
                    .toJson();
        }
    }

    /**
     * The process that runs beside the serving one.
     *
     * @param role {@code successor} or {@code predecessor}
     * @param probe why its probe fails; otherwise empty
     */
    public record SecondProcess(String role, Optional<Long> pid, String phase, String probe) {
        static SecondProcess read(AnswerFieldReader in) {
            return new SecondProcess(
                    in.text(Field.ROLE), in.number(Field.PID), in.text(Field.PHASE), in.text(Field.PROBE));
        }

        JsonObject toJson() {
            return new FieldWriter()
                    .text(Field.ROLE, role)
                    .number(Field.PID, pid)
                    .text(Field.PHASE, phase)
                    .text(Field.PROBE, probe)
                    .toJson();
        }
    }

    /** The key of an instance in the registry. In JSON, its fields are fields of the unit. */
    public record Instance(String namespace, String service, String id) {
        static Optional<Instance> read(AnswerFieldReader in) {
            return in.has(Field.SERVICE)
                    ? Optional.of(new Instance(in.text(Field.NAMESPACE), in.text(Field.SERVICE), in.text(Field.ID)))
                    : Optional.empty();
        }

        void addTo(FieldWriter out) {
            out.text(Field.NAMESPACE, namespace).text(Field.SERVICE, service).text(Field.ID, id);
        }
    }

    /** Whether the instance of a unit is in maintenance. */
    public enum Maintenance {
        YES,
        NO,
        /** The unit is not registered. */
        UNLISTED,
        /** The registry has not answered. */
        UNKNOWN;

        /** Parses the field. An unknown value, from a later release, counts as omitted. */
        static Optional<Maintenance> read(AnswerFieldReader in) {
            String text = in.text(Field.MAINTENANCE);
            for (Maintenance value : values()) {
                if (value.text().equals(text)) {
                    return Optional.of(value);
                }
            }
            return Optional.empty();
        }

        /** Returns the word in JSON and in tables. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
