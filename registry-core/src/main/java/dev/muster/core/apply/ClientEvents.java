// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.AppendEventResponse;
import dev.muster.v1.EventType;
import dev.muster.v1.Result;

/**
 * Appends events of clients to the event log. The only other change to the state is that an event can open or close a BEFORE/AFTER
 * pair. Stateless.
 */
final class ClientEvents {
    private ClientEvents() {}

    static CommandResult append(Draft draft, AppendEventRequest request) {
        draft.rules().events().append(request);
        if (draft.command().getSession() == 0) {
            throw Rejection.invalid("session", 0, "that of the client: events are appended in a session");
        }
        var event = draft.emit(EventType.EVENT_TYPE_CLIENT, request.getText()).setKind(request.getKind());
        if (request.hasKey()) {
            event.setKey(InstanceName.of(request.getKey()));
        }
        if (request.hasPair()) {
            PairChanges.append(draft, request, event);
        }
        return draft.response(
                Result.APPEND_EVENT_FIELD_NUMBER, AppendEventResponse.SEQUENCE_FIELD_NUMBER, draft.lastEventSequence());
    }
}
