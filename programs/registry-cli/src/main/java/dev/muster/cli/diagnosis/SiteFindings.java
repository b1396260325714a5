// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.doctor.Finding;
import dev.muster.cli.output.SitesView;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.config.system.SystemNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the other sites whose mirrored instances are not up to date here, and the local services that have failed over to another
 * site. Stateless.
 */
final class SiteFindings {
    private SiteFindings() {}

    static List<Finding> of(SitesView view) {
        List<Finding> findings = new ArrayList<>();
        view.failureSentence()
                .ifPresent(text -> findings.add(
                        warning(text, "run this again, with a role that may read the namespaces muster and locks")));
        for (SiteReport site : view.sites()) {
            remedy(site, view.isAttended()).ifPresent(remedy -> findings.add(warning(view.sentence(site), remedy)));
        }
        view.failoverSentences(false)
                .forEach(text ->
                        findings.add(warning(text, "'muster explain' says why the local instances do not serve")));
        return findings;
    }

    private static Optional<String> remedy(SiteReport site, boolean isAttended) {
        return switch (site.state(isAttended)) {
            case CURRENT -> Optional.empty();
            case INCOMPLETE ->
                Optional.of(
                        site.isRestored()
                                ? "run this again in a minute; the programs of that site have this time to register again"
                                : "correct that; the mirror tries again by itself");
            case UNREACHABLE ->
                Optional.of(
                        "examine that site, the link and the credentials; 'muster mirror --dry-run FILE' tries them");
            case UNATTENDED ->
                Optional.of("start 'muster mirror', or forget the site with 'muster services deregister --namespace "
                        + SystemNames.NAMESPACE + " " + MirrorNames.SITES + "/" + site.name() + "'");
        };
    }

    private static Finding warning(String problem, String remedy) {
        return Finding.warning("sites", problem, remedy);
    }
}
