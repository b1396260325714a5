// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

/** Executes requests, with one method for each type. A method refuses its request with a {@link RefusalException}. */
public interface RequestHandler {
    UnitList ps(Request.Ps request);

    ControlAnswer control(Request.Control request);

    ControlAnswer pause(Request.Pause request);

    LogFile log(Request.Log request);

    IncidentList incidents(Request.Incidents request);

    IncidentList incident(Request.Incident request);

    RolloutAnswer apply(Request.Apply request);

    RolloutAnswer replace(Request.Replace request);

    HistoryAnswer history(Request.History request);

    RolloutAnswer rollback(Request.Rollback request);

    RolloutProgress progress(Request.Progress request);

    ControlAnswer cancel(Request.Cancel request);

    ShutdownProgress shutdown(Request.Shutdown request);
}
