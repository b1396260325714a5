// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.Condition;
import dev.muster.v1.FleetOrder;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.ListProblemsRequest;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.ShareNoteRequest;
import dev.muster.v1.SummarizeFleetRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Validates requests about the fleet, except for page tokens; see {@link Validation}. Immutable, thus thread-safe. */
public final class FleetValidation {
    private static final int MIN_SECONDS = 60;
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_STRIPS = 2;
    private static final int MAX_SEARCH_CHARS = 300;
    private static final int MAX_NOTE_BYTES = 256 << 10;

    private final Validation rules;

    FleetValidation(Validation rules) {
        this.rules = rules;
    }

    public void summarize(SummarizeFleetRequest request) {
        Validation.anyNamespace(request.getNamespace());
        Validation.read(request.getRead());
    }

    public void services(ListFleetServicesRequest request) {
        scope(request.getNamespace(), request.getService(), request.getHost());
        search(request.getContains(), request.getConditionsList(), request.getOrder());
        TextRules.checkText("search", request.getSearch(), MAX_SEARCH_CHARS);
        if (request.getStripSecondsCount() > MAX_STRIPS) {
            throw Rejection.invalid(
                    "strip_seconds", request.getStripSecondsCount() + " values", "at most " + MAX_STRIPS);
        }
        request.getStripSecondsList().forEach(seconds -> seconds("strip_seconds", seconds));
        page(request.getPageSize(), request.getRead());
    }

    public void hosts(ListHostsRequest request) {
        scope(request.getNamespace(), "", request.getHost());
        search(request.getContains(), request.getConditionsList(), request.getOrder());
        page(request.getPageSize(), request.getRead());
    }

    public void losses(ListLossesRequest request) {
        scope(request.getNamespace(), request.getService(), request.getHost());
        String group = request.getGroup();
        TextRules.checkText("group", group, MAX_SEARCH_CHARS);
        if (!group.isEmpty() && !group.startsWith("host:") && !group.startsWith("service:")) {
            throw Rejection.invalid("group", group, "host:HOST or service:NAMESPACE/SERVICE");
        }
        page(request.getPageSize(), request.getRead());
    }

    public void lanes(ListLanesRequest request) {
        rules.service(request.getNamespace(), request.getService());
        if (request.getSeconds() != 0) {
            seconds("seconds", request.getSeconds());
        }
        page(request.getPageSize(), request.getRead());
    }

    public void units(ListUnitsRequest request) {
        TextRules.checkText("host", request.getHost(), Limits.MAX_NAME_CHARS);
        TextRules.checkText("unit", request.getUnit(), Limits.MAX_NAME_CHARS);
        page(request.getPageSize(), request.getRead());
    }

    public void problems(ListProblemsRequest request) {
        Validation.read(request.getRead());
    }

    public void share(ShareNoteRequest request) {
        TextRules.checkText("notifier", request.getNotifier(), Limits.MAX_NAME_CHARS);
        TextRules.checkText("note.author", request.getNote().getAuthor(), Limits.MAX_NAME_CHARS);
        int bytes = request.getNote().getContent().size();
        if (bytes > MAX_NOTE_BYTES) {
            throw Rejection.invalid("note.content", bytes + " bytes", "at most " + MAX_NOTE_BYTES);
        }
    }

    public void acknowledge(AcknowledgeLossesRequest request) {
        rules.rejectUnknownFields(request, "acknowledge_losses");
        int count = request.getLossesCount();
        if (count < 1 || count > Limits.MAX_BATCH_CHANGES) {
            throw Rejection.invalid("losses", count, "1 to " + Limits.MAX_BATCH_CHANGES);
        }
        Set<InstanceName> names = new TreeSet<>();
        for (InstanceKey key : request.getLossesList()) {
            rules.key(key);
            if (!names.add(InstanceName.of(key))) {
                throw Rejection.invalid("losses", InstanceName.of(key).toString(), "each instance once");
            }
        }
    }

    private void scope(String namespace, String service, String host) {
        Validation.anyNamespace(namespace);
        if (!service.isEmpty()) {
            rules.serviceName("service", service);
        }
        TextRules.checkText("host", host, Limits.MAX_HOST_CHARS);
        if (host.contains("]:") || (host.contains(":") && host.indexOf(':') == host.lastIndexOf(':'))) {
            throw Rejection.invalid("host", host, "a name or an address without a port");
        }
    }

    private static void search(String contains, List<Condition> conditions, FleetOrder order) {
        TextRules.checkText("contains", contains, MAX_SEARCH_CHARS);
        if (conditions.contains(Condition.UNRECOGNIZED) || conditions.contains(Condition.CONDITION_UNSPECIFIED)) {
            throw Rejection.invalid("conditions", "unknown", "down, degraded, maintenance or healthy");
        }
        if (order == FleetOrder.UNRECOGNIZED) {
            throw Rejection.invalid("order", "unknown", "worst or name");
        }
    }

    private static void seconds(String field, int seconds) {
        if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
            throw Rejection.invalid(field, Integer.toUnsignedLong(seconds), MIN_SECONDS + " to " + MAX_SECONDS);
        }
    }

    private static void page(int size, ReadOptions read) {
        Validation.pageSize(size);
        Validation.read(read);
    }
}
