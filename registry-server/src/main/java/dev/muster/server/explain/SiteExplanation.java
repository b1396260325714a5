// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.site.SiteState;
import dev.muster.config.system.SystemNames;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Explanation;
import dev.muster.v1.InstanceKey;
import java.util.Optional;

/** Adds the site of origin and the freshness of the copy to the explanation of a mirrored instance. Immutable. */
record SiteExplanation(RegistryState state) {
    private static final ServiceName REPORTS = new ServiceName(SystemNames.NAMESPACE, MirrorNames.SITES);

    Explanation addTo(Explanation explanation) {
        Optional<String> origin = MirrorNames.origin(explanation.getInstance().getMetadataMap());
        if (origin.isEmpty()) {
            return explanation;
        }
        String site = origin.get();
        boolean isFailover = !(explanation.getInstance().getKey().getNamespace() + "-").startsWith(site + "-");
        String what = "a copy from the site " + site + (isFailover ? ", added by failover" : "");
        String text = explanation.getRegistered() ? "it is " + what + "; " + age(site) : "it was " + what;
        if (isFailover && !explanation.getRegistered()) {
            text += "; " + whereToLook(site, explanation.getInstance().getKey());
        }
        return explanation.toBuilder()
                .setExplanation(explanation.getExplanation() + "; " + text)
                .build();
    }

    private static String whereToLook(String site, InstanceKey key) {
        String copies =
                key.getNamespace().equals(ServiceName.DEFAULT_NAMESPACE) ? site : site + "-" + key.getNamespace();
        return "the mirror adds only what serves there, see 'muster explain --namespace " + copies + " "
                + key.getService() + "'";
    }

    /**
     * Describes how current the copies from this site are. Does not quote the problem of the mirror, which can name services that the
     * caller may not read.
     */
    private String age(String site) {
        Optional<SiteReport> report = Optional.ofNullable(state.catalog().instance(new InstanceName(REPORTS, site)))
                .map(listed -> SiteReport.of(
                        site, listed.serving(), listed.toInstance().getMetadataMap()));
        boolean isAttended = state.catalog().instance(LockInstanceNames.key(MirrorNames.LOCK)) != null;
        return switch (report.map(each -> each.state(isAttended)).orElse(SiteState.UNATTENDED)) {
            case CURRENT -> "the copy is current";
            case INCOMPLETE ->
                report.filter(SiteReport::isRestored).isPresent()
                        ? "that site was restored from a backup and removals wait, so the original may be gone"
                        : "the mirror has contact with that site, but reports a problem, see 'muster status'";
            case UNREACHABLE ->
                "the mirror has had no contact with that site"
                        + report.flatMap(SiteReport::lastContact)
                                .map(time -> " since " + time)
                                .orElse("");
            case UNATTENDED -> "no mirror updates it";
        };
    }
}
