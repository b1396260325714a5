// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * A command for the keeper. Immutable.
 *
 * @param <A> the type of its answer
 */
public sealed interface Request<A extends Answer> {
    /**
     * Reads a line from the socket. Ignores unknown fields.
     *
     * @throws RefusalException if the line is no valid request
     */
    static Request<?> parse(String line) {
        RequestFieldReader in = new RequestFieldReader(line);
        return switch (Verb.of(in.text(Field.DO))) {
            case PS -> Ps.read(in);
            case START -> Control.read(Action.START, in);
            case STOP -> Control.read(Action.STOP, in);
            case RESTART -> Control.read(Action.RESTART, in);
            case RESUME -> Control.read(Action.RESUME, in);
            case RESET_MEMORY -> Control.read(Action.RESET_MEMORY, in);
            case RELOAD -> Control.read(Action.RELOAD, in);
            case PAUSE -> Pause.read(in);
            case LOG -> Log.read(false, in);
            case FAILED_LOG -> Log.read(true, in);
            case INCIDENTS -> Incidents.read(in);
            case INCIDENT -> Incident.read(in);
            case APPLY -> Apply.read(in);
            case REPLACE -> Replace.read(in);
            case HISTORY -> History.read(in);
            case ROLLBACK -> Rollback.read(in);
            case PROGRESS -> Progress.read(in);
            case CANCEL -> new Cancel();
            case SHUTDOWN -> new Shutdown();
        };
    }

    JsonObject toJson();

    /**
     * Reads the keeper's answer to this request. Ignores unknown fields.
     *
     * @throws RefusalException if the keeper has refused the request
     * @throws com.google.gson.JsonParseException if a field has the wrong type, or a required one is missing
     */
    A readAnswer(JsonObject json);

    /** Calls the method of the handler that executes this request. */
    A passTo(RequestHandler handler);

    /** A request for one unit. If it names a manifest with copies, the keeper refuses it, and {@link RefusalException#copies} lists them. */
    sealed interface ForUnit<A extends Answer> extends Request<A> {
        String unit();

        /** Returns whether the name refers to exactly one unit, even if a manifest with copies has the same name. */
        boolean exact();

        /** Returns the same request for exactly this copy. */
        ForUnit<A> forCopy(String copy);
    }

    /** What a {@link Control} does with its unit. */
    enum Action {
        START,
        STOP,
        RESTART,
        RESUME,
        RESET_MEMORY,
        RELOAD;

        Verb verb() {
            return switch (this) {
                case START -> Verb.START;
                case STOP -> Verb.STOP;
                case RESTART -> Verb.RESTART;
                case RESUME -> Verb.RESUME;
                case RESET_MEMORY -> Verb.RESET_MEMORY;
                case RELOAD -> Verb.RELOAD;
            };
        }
    }

    /**
     * The options of each request that begins a rollout.
     *
     * @param dryRun only plans the changes
     * @param force stops old processes even if the registry or a proxy does not confirm the switch
     * @param attribution who asks for the rollout, as the client says
     */
    record RolloutOptions(boolean dryRun, boolean force, Attribution attribution) {
        public RolloutOptions(boolean dryRun, boolean force) {
            this(dryRun, force, Attribution.NONE);
        }

        public RolloutOptions withLabel(String label) {
            return new RolloutOptions(dryRun, force, attribution.withLabel(label));
        }

        static RolloutOptions read(RequestFieldReader in) {
            return new RolloutOptions(
                    in.flag(Field.DRY_RUN),
                    in.flag(Field.FORCE),
                    new Attribution(
                            in.optionalText(Field.BY).orElse(""),
                            in.optionalText(Field.LABEL).orElse("")));
        }

        FieldWriter addTo(FieldWriter out) {
            return out.flag(Field.DRY_RUN, dryRun)
                    .flag(Field.FORCE, force)
                    .textIfAny(Field.BY, attribution.by())
                    .textIfAny(Field.LABEL, attribution.label());
        }
    }

    /**
     * Lists the units. Both options make the answer slower.
     *
     * @param exposure asks for {@link UnitList#exposure}
     * @param maintenance asks for {@link UnitStatus#maintenance} and {@link UnitStatus#memoryBytes}; ignored with {@code exposure}
     */
    record Ps(boolean exposure, boolean maintenance) implements Request<UnitList> {
        public static final Ps PLAIN = new Ps(false, false);
        public static final Ps WITH_EXPOSURE = new Ps(true, false);
        public static final Ps WITH_MAINTENANCE = new Ps(false, true);

        static Ps read(RequestFieldReader in) {
            return new Ps(in.flag(Field.EXPOSURE), in.flag(Field.MAINTENANCE));
        }

        @Override
        public JsonObject toJson() {
            // The flag "exposure" is sent as a string, as the previous release does.
            return Verb.PS
                    .writer()
                    .text(Field.EXPOSURE, exposure ? Optional.of("true") : Optional.empty())
                    .flagIfSet(Field.MAINTENANCE, maintenance)
                    .toJson();
        }

        @Override
        public UnitList readAnswer(JsonObject json) {
            return UnitList.read(RefusalException.accepted(json));
        }

        @Override
        public UnitList passTo(RequestHandler handler) {
            return handler.ps(this);
        }
    }

    /** Changes the state of a unit. */
    record Control(Action action, String unit, boolean exact) implements ForUnit<ControlAnswer> {
        public Control(Action action, String unit) {
            this(action, unit, false);
        }

        @Override
        public Control forCopy(String copy) {
            return new Control(action, copy, true);
        }

        static Control read(Action action, RequestFieldReader in) {
            return new Control(action, in.text(Field.UNIT), in.flag(Field.EXACT));
        }

        @Override
        public JsonObject toJson() {
            return action.verb()
                    .writer()
                    .text(Field.UNIT, unit)
                    .flagIfSet(Field.EXACT, exact)
                    .toJson();
        }

        @Override
        public ControlAnswer readAnswer(JsonObject json) {
            return ControlAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public ControlAnswer passTo(RequestHandler handler) {
            return handler.control(this);
        }
    }

    /** Suspends the supervision of a unit for some milliseconds. */
    record Pause(String unit, long millis, boolean exact) implements ForUnit<ControlAnswer> {
        public Pause(String unit, long millis) {
            this(unit, millis, false);
        }

        @Override
        public Pause forCopy(String copy) {
            return new Pause(copy, millis, true);
        }

        static Pause read(RequestFieldReader in) {
            return new Pause(in.text(Field.UNIT), in.number(Field.MILLIS, 0), in.flag(Field.EXACT));
        }

        @Override
        public JsonObject toJson() {
            return Verb.PAUSE
                    .writer()
                    .text(Field.UNIT, unit)
                    .number(Field.MILLIS, millis)
                    .flagIfSet(Field.EXACT, exact)
                    .toJson();
        }

        @Override
        public ControlAnswer readAnswer(JsonObject json) {
            return ControlAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public ControlAnswer passTo(RequestHandler handler) {
            return handler.pause(this);
        }
    }

    /** Asks for the log file of a unit, or with {@code failed} for that of its last failed deployment. */
    record Log(String unit, boolean failed, boolean exact) implements ForUnit<LogFile> {
        public static Log of(String unit) {
            return new Log(unit, false, false);
        }

        public static Log ofFailedDeployment(String unit) {
            return new Log(unit, true, false);
        }

        @Override
        public Log forCopy(String copy) {
            return new Log(copy, failed, true);
        }

        static Log read(boolean failed, RequestFieldReader in) {
            return new Log(in.text(Field.UNIT), failed, in.flag(Field.EXACT));
        }

        @Override
        public JsonObject toJson() {
            return (failed ? Verb.FAILED_LOG : Verb.LOG)
                    .writer()
                    .text(Field.UNIT, unit)
                    .flagIfSet(Field.EXACT, exact)
                    .toJson();
        }

        @Override
        public LogFile readAnswer(JsonObject json) {
            return LogFile.read(RefusalException.accepted(json));
        }

        @Override
        public LogFile passTo(RequestHandler handler) {
            return handler.log(this);
        }
    }

    /** Lists the newest incidents of all units, or of one unit or manifest. */
    record Incidents(Optional<String> unit, long limit) implements Request<IncidentList> {
        private static final int DEFAULT_LIMIT = 20;

        static Incidents read(RequestFieldReader in) {
            return new Incidents(in.optionalText(Field.UNIT), in.number(Field.LIMIT, DEFAULT_LIMIT));
        }

        @Override
        public JsonObject toJson() {
            return Verb.INCIDENTS
                    .writer()
                    .text(Field.UNIT, unit)
                    .number(Field.LIMIT, limit)
                    .toJson();
        }

        @Override
        public IncidentList readAnswer(JsonObject json) {
            return IncidentList.read(RefusalException.accepted(json));
        }

        @Override
        public IncidentList passTo(RequestHandler handler) {
            return handler.incidents(this);
        }
    }

    /** Asks for the incidents with this id, and for their bundle. */
    record Incident(String id) implements Request<IncidentList> {

        static Incident read(RequestFieldReader in) {
            return new Incident(in.text(Field.ID));
        }

        @Override
        public JsonObject toJson() {
            return Verb.INCIDENT.writer().text(Field.ID, id).toJson();
        }

        @Override
        public IncidentList readAnswer(JsonObject json) {
            return IncidentList.read(RefusalException.accepted(json));
        }

        @Override
        public IncidentList passTo(RequestHandler handler) {
            return handler.incident(this);
        }
    }

    /** Reads all manifests again, and deploys what has changed. {@code prune} also removes the units without a manifest. */
    record Apply(boolean prune, RolloutOptions options) implements Request<RolloutAnswer> {

        static Apply read(RequestFieldReader in) {
            return new Apply(in.flag(Field.PRUNE), RolloutOptions.read(in));
        }

        @Override
        public JsonObject toJson() {
            return options.addTo(Verb.APPLY.writer().flag(Field.PRUNE, prune)).toJson();
        }

        @Override
        public RolloutAnswer readAnswer(JsonObject json) {
            return RolloutAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public RolloutAnswer passTo(RequestHandler handler) {
            return handler.apply(this);
        }
    }

    /** Replaces the process of a unit, or of each copy of a manifest. */
    record Replace(String unit, RolloutOptions options) implements Request<RolloutAnswer> {

        static Replace read(RequestFieldReader in) {
            return new Replace(in.text(Field.UNIT), RolloutOptions.read(in));
        }

        @Override
        public JsonObject toJson() {
            return options.addTo(Verb.REPLACE.writer().text(Field.UNIT, unit)).toJson();
        }

        @Override
        public RolloutAnswer readAnswer(JsonObject json) {
            return RolloutAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public RolloutAnswer passTo(RequestHandler handler) {
            return handler.replace(this);
        }
    }

    /** Lists the releases of a manifest. With {@code waits}, the answer is {@link BusyAnswer} while a rollout runs. */
    record History(String unit, boolean waits) implements Request<HistoryAnswer> {

        static History read(RequestFieldReader in) {
            return new History(in.text(Field.UNIT), in.flag(Field.WAIT));
        }

        @Override
        public JsonObject toJson() {
            return Verb.HISTORY
                    .writer()
                    .text(Field.UNIT, unit)
                    .flag(Field.WAIT, waits)
                    .toJson();
        }

        @Override
        public HistoryAnswer readAnswer(JsonObject json) {
            AnswerFieldReader in = RefusalException.accepted(json);
            return in.has(Field.BUSY) ? BusyAnswer.read(in) : ReleaseList.read(in);
        }

        @Override
        public HistoryAnswer passTo(RequestHandler handler) {
            return handler.history(this);
        }
    }

    /**
     * Rolls a manifest back to an earlier release.
     *
     * @param to that release; empty for the previous one
     * @param remove undoes the first deployment instead, and deletes the manifest
     */
    record Rollback(String unit, Optional<String> to, boolean remove, RolloutOptions options)
            implements Request<RolloutAnswer> {
        public Rollback withTarget(String release) {
            return new Rollback(unit, Optional.of(release), remove, options);
        }

        static Rollback read(RequestFieldReader in) {
            return new Rollback(
                    in.text(Field.UNIT), in.optionalText(Field.TO), in.flag(Field.REMOVE), RolloutOptions.read(in));
        }

        @Override
        public JsonObject toJson() {
            return options.addTo(Verb.ROLLBACK
                            .writer()
                            .text(Field.UNIT, unit)
                            .text(Field.TO, to)
                            .flag(Field.REMOVE, remove))
                    .toJson();
        }

        @Override
        public RolloutAnswer readAnswer(JsonObject json) {
            return RolloutAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public RolloutAnswer passTo(RequestHandler handler) {
            return handler.rollback(this);
        }
    }

    /** Asks for the progress of a rollout, without its first {@code from} lines. */
    record Progress(String rollout, long from) implements Request<RolloutProgress> {

        static Progress read(RequestFieldReader in) {
            return new Progress(in.text(Field.ROLLOUT), in.number(Field.FROM, 0));
        }

        @Override
        public JsonObject toJson() {
            return Verb.PROGRESS
                    .writer()
                    .text(Field.ROLLOUT, rollout)
                    .number(Field.FROM, from)
                    .toJson();
        }

        @Override
        public RolloutProgress readAnswer(JsonObject json) {
            return RolloutProgress.read(RefusalException.accepted(json));
        }

        @Override
        public RolloutProgress passTo(RequestHandler handler) {
            return handler.progress(this);
        }
    }

    /** Ends the running rollout. */
    record Cancel() implements Request<ControlAnswer> {

        @Override
        public JsonObject toJson() {
            return Verb.CANCEL.writer().toJson();
        }

        @Override
        public ControlAnswer readAnswer(JsonObject json) {
            return ControlAnswer.read(RefusalException.accepted(json));
        }

        @Override
        public ControlAnswer passTo(RequestHandler handler) {
            return handler.cancel(this);
        }
    }

    /** Stops all units. A repeated request only returns the progress. */
    record Shutdown() implements Request<ShutdownProgress> {

        @Override
        public JsonObject toJson() {
            return Verb.SHUTDOWN.writer().toJson();
        }

        @Override
        public ShutdownProgress readAnswer(JsonObject json) {
            return ShutdownProgress.read(RefusalException.accepted(json));
        }

        @Override
        public ShutdownProgress passTo(RequestHandler handler) {
            return handler.shutdown(this);
        }
    }
}
