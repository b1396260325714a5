// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.common.collect.Lists;
import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import dev.muster.core.Limits;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the unit reports of a keeper when a caller acknowledges the loss of that keeper. The state does not record
 * the acknowledgement, so the remaining reports would otherwise make the host a problem for ever. A keeper that returns
 * publishes its reports again.
 *
 * @param stamp attributes the deletions to the caller
 */
record UnitReportRemover(Replica replica, Stamp stamp) {
    private static final ServiceName KEEPERS = ServiceName.of(SystemNames.NAMESPACE, SystemNames.KEEPERS);

    /** Deletes the reports of each keeper that the request names, unless that keeper is registered. */
    CompletableFuture<Void> forKeepers(AcknowledgeLossesRequest request) {
        Catalog catalog = replica.state().catalog();
        List<InstanceRecord> reports = new ArrayList<>();
        for (InstanceKey key : request.getLossesList()) {
            InstanceName keeper = InstanceName.of(key);
            ServiceEntry units = catalog.service(SystemNames.NAMESPACE, UnitNames.service(keeper.id()));
            if (keeper.service().equals(KEEPERS) && catalog.instance(keeper) == null && units != null) {
                reports.addAll(units.instances());
            }
        }
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<InstanceRecord> batch : Lists.partition(reports, Limits.MAX_BATCH_CHANGES)) {
            done = done.thenCompose(nothing -> delete(batch));
        }
        return done;
    }

    private CompletableFuture<Void> delete(List<InstanceRecord> reports) {
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        reports.forEach(report -> batch.addChangesBuilder()
                .getDeregisterBuilder()
                .setKey(report.key().toProto()));
        return replica.submit(
                        Command.newBuilder().setStamp(stamp).setBatch(batch).build())
                .thenAccept(result -> {
                    // A report that is not found was deleted by a concurrent request.
                    if (result.hasError() && result.getError().getReason() != Reason.REASON_NOT_FOUND) {
                        throw new ReplicaException(result.getError());
                    }
                });
    }
}
