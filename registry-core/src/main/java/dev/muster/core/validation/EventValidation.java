// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.EventFilter;
import dev.muster.v1.EventType;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import dev.muster.v1.TailEventsRequest;

/** Validates requests about events without the state; see {@link Validation}. Immutable, thus thread-safe. */
public final class EventValidation {
    private final Validation rules;

    EventValidation(Validation rules) {
        this.rules = rules;
    }

    /** Checks an event that a client appends. */
    public void append(AppendEventRequest request) {
        rules.rejectUnknownFields(request, "append_event");
        TextRules.checkName("kind", request.getKind(), Limits.MAX_SHORT_NAME_CHARS);
        TextRules.checkText("text", request.getText(), Limits.MAX_EVENT_TEXT_CHARS);
        if (request.hasKey()) {
            rules.key(request.getKey());
        }
        if (request.hasPair()) {
            pair(request.getPair());
        }
    }

    /** Checks a request for a page of events, except for its page token. */
    public void list(ListEventsRequest request) {
        rules.rejectUnknownFields(request, "list");
        filter(request.getFilter());
        sequence(request.getFromSequence());
        Validation.pageSize(request.getPageSize());
        Validation.read(request.getRead());
    }

    /** Checks a request for a stream of events, except for its resume token. */
    public void tail(TailEventsRequest request) {
        rules.rejectUnknownFields(request, "tail");
        filter(request.getFilter());
        sequence(request.getFromSequence());
    }

    private void pair(Pair pair) {
        rules.rejectUnknownFields(pair, "pair");
        TextRules.checkName("pair.owner", pair.getOwner(), Limits.MAX_NAME_CHARS);
        TextRules.checkName("pair.id", pair.getId(), Limits.MAX_NAME_CHARS);
        if (pair.getPart() != PairPart.PAIR_PART_BEFORE && pair.getPart() != PairPart.PAIR_PART_AFTER) {
            throw Rejection.invalid("pair.part", pair.getPart().name(), "BEFORE or AFTER");
        }
        if (pair.getBefore() != 0) {
            throw Rejection.invalid("pair.before", Long.toUnsignedString(pair.getBefore()), "0: the registry sets it");
        }
    }

    private void filter(EventFilter filter) {
        rules.rejectUnknownFields(filter, "filter");
        if (!filter.getNamespace().isEmpty()) {
            TextRules.checkName("filter.namespace", filter.getNamespace(), Limits.MAX_NAME_CHARS);
        }
        if (!filter.getService().isEmpty()) {
            rules.serviceName("filter.service", filter.getService());
        }
        if (!filter.getId().isEmpty()) {
            rules.instanceId("filter.id", filter.getId());
            if (filter.getService().isEmpty()) {
                throw Rejection.invalid("filter.service", "", "the service of the instance");
            }
        }
        if (filter.getTypesCount() > Limits.MAX_EVENT_TYPES) {
            throw Rejection.invalid("filter.types", filter.getTypesCount(), "at most " + Limits.MAX_EVENT_TYPES);
        }
        if (filter.getTypesList().contains(EventType.UNRECOGNIZED)) {
            throw rules.unsupported("a type of filter.types");
        }
        TextRules.checkText("filter.actor", filter.getActor(), Limits.MAX_PRINCIPAL_CHARS);
        TextRules.checkText("filter.host", filter.getHost(), Limits.MAX_HOST_CHARS);
        if (filter.getFromMillis() < 0 || filter.getBeforeMillis() < 0) {
            throw Rejection.invalid(
                    "filter.from_millis and before_millis",
                    Math.min(filter.getFromMillis(), filter.getBeforeMillis()),
                    "0 or a time after 1970");
        }
    }

    private static void sequence(long sequence) {
        if (sequence < 0) {
            throw Rejection.invalid("from_sequence", Long.toUnsignedString(sequence), "0 or the sequence of an event");
        }
    }
}
