// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import dev.muster.client.Change;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Adds upgrade advice to the failure of a request that needs a higher feature level. Without it, the user would see only the error of
 * an older node, which names just the unknown method or field. Stateless.
 */
public final class UpgradeAdvice {
    private UpgradeAdvice() {}

    /** Returns the failure of a call that needs feature level 5, with upgrade advice if the cluster does not support the feature. */
    public static MusterException add(MusterException failure, String feature) {
        return add(failure, feature, 5);
    }

    /** Like {@link #add(MusterException, String)}, for a feature of any level. Level N was introduced by release 0.N.0. */
    public static MusterException add(MusterException failure, String feature, int level) {
        if (failure.reason() != Reason.UNSUPPORTED) {
            return failure;
        }
        return new MusterException(
                Reason.UNSUPPORTED,
                failure.fate(),
                feature + " needs feature level " + level + ", which is not active: when all nodes run release 0."
                        + level + ".0 or newer, use 'muster upgrade finish'",
                0,
                failure);
    }

    /**
     * Returns the future for the answer to these changes. If a change needs feature level 5 (a drain, or the removal of a metadata
     * entry) and the cluster does not support it, the failure gets upgrade advice.
     */
    public static <T> CompletableFuture<T> add(CompletableFuture<T> answer, List<Change> changes) {
        for (Change change : changes) {
            if (change instanceof Change.Update given && needsLevel(given.update())) {
                String feature = given.update().removedMetadata().isEmpty()
                        ? "InstanceUpdate#drain"
                        : "removing a metadata entry";
                return answer.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Futures.unwrap(failure) instanceof MusterException refusal ? add(refusal, feature) : failure));
            }
        }
        return answer;
    }

    private static boolean needsLevel(InstanceUpdate update) {
        return update.isDrain() || !update.removedMetadata().isEmpty();
    }
}
