// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.core.catalog.SystemMetadata;
import dev.muster.v1.Explanation;
import dev.muster.v1.Overrides;
import dev.muster.v1.Status;
import java.util.StringJoiner;

/**
 * Adds the overrides of a registered instance to its explanation: the values that differ from those set by its process or its check.
 * Stateless.
 */
final class OverrideExplanation {
    private OverrideExplanation() {}

    static Explanation addTo(Explanation explanation) {
        if (!explanation.getRegistered() || !explanation.getInstance().hasOverrides()) {
            return explanation;
        }
        Overrides overrides = explanation.getInstance().getOverrides();
        StringJoiner text = new StringJoiner("; ").add(explanation.getExplanation());
        if (overrides.hasDrainedBy()) {
            text.add("it was drained by " + overrides.getDrainedBy() + ", which its process cannot undo");
        }
        if (overrides.getSuspected()) {
            text.add("crash detection hides it until its client returns or its lease ends");
        } else if (overrides.getOwnStatus() != Status.STATUS_UNSPECIFIED) {
            // While an instance drains, its checker still records results, but does not change its status.
            String remark = SystemMetadata.isChecked(explanation.getInstance())
                    ? ", which its check does not change meanwhile"
                    : "";
            text.add("its own status is " + InstanceStateExplainer.name(overrides.getOwnStatus()) + remark);
        }
        if (overrides.hasOwnWeight()) {
            text.add("an operator has changed its weight from " + overrides.getOwnWeight() + " to "
                    + explanation.getInstance().getWeight());
        }
        if (overrides.getMetadataChanged()) {
            text.add("an operator has changed its metadata");
        }
        return explanation.toBuilder().setExplanation(text.toString()).build();
    }
}
