// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

import com.google.gson.JsonObject;

/** What the keeper returns for a request that it accepts. {@link Request#readAnswer} reads it. Immutable. */
public sealed interface Answer
        permits UnitList,
                ControlAnswer,
                LogFile,
                IncidentList,
                RolloutAnswer,
                HistoryAnswer,
                RolloutProgress,
                ShutdownProgress {
    JsonObject toJson();
}
