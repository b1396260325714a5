// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Which hosts get a notifier, and what the commands say about them. */
final class NotifierPlannerTest {
    private static final String SETUP = "setup alpha beta gamma";
    private static final String NOBODY = "nobody will be told";

    @Test
    void withoutAUrlSetupSaysThatNobodyIsTold() {
        assertThat(Site.empty().succeeds(SETUP).text())
                .contains(NOBODY, "hosts.sh setup alpha beta gamma --notify FILE");
    }

    @Test
    void aRunningClusterGetsOneOnAHostOfANodeAndOneOnAHostForServices() {
        Site site = Site.separate();

        Site.Result result = site.succeeds(SETUP + " --notify");

        assertThat(notifying(site)).containsExactly("alpha", "delta");
        assertThat(result.restarts()).isEmpty();
        assertThat(site.succeeds(SETUP).text()).doesNotContain(NOBODY);
        assertThat(site.succeeds("restart alpha beta gamma").steps()).contains("restart_notifiers alpha,delta");
    }

    @Test
    void renewReplacesTheirCertificates() {
        Site site = Site.empty();
        site.succeeds(SETUP + " --notify");

        site.succeeds("renew alpha beta gamma");

        assertThat(notifying(site)).containsExactly("alpha", "beta");
        assertThat(site.host("beta").certificates)
                .containsExactly("keeper.beta", "backup.beta", "muster-notifier.beta");
    }

    @Test
    void aRemovedHostLosesItsAccessAndTheNextSetupChoosesAnother() {
        Site site = Site.separate();
        site.succeeds(SETUP + " --notify");

        Site.Result removal = site.succeeds("remove delta alpha beta gamma");
        site.succeeds(SETUP + " --notify");

        assertThat(removal.text()).contains("only one host sends messages");
        assertThat(removal.steps()).contains("forget_hosts alpha delta");
        assertThat(site.admitted).contains("muster-notifier.epsilon").doesNotContain("muster-notifier.delta");
    }

    @Test
    void aHostCannotMakeItselfANotifier() {
        Site site = Site.separate();
        site.host("epsilon").notifies = true;

        site.succeeds(SETUP + " --notify");

        assertThat(site.admitted).doesNotContain("muster-notifier.epsilon");
    }

    @Test
    void anInterruptedCommandIsCompletedWithTheSameHosts() {
        for (int changes = 0; changes < 20; changes++) {
            Site site = Site.separate();
            site.changesLeft = changes;
            site.run(SETUP + " --notify");
            site.changesLeft = Integer.MAX_VALUE;

            site.succeeds(SETUP + " --notify");

            assertThat(notifying(site)).as("after %d changes", changes).containsExactly("alpha", "delta");
        }
    }

    private static List<String> notifying(Site site) {
        return List.of("alpha", "beta", "gamma", "delta", "epsilon").stream()
                .filter(name -> site.host(name).notifies)
                .toList();
    }
}
