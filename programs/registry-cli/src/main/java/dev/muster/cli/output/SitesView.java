// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.config.DurationText;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.SiteReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Formats the reports of the mirror as sentences and JSON. Immutable.
 *
 * @param sites the nearest one first
 * @param isAttended whether a mirror is active
 * @param failovers the local services with instances of other sites
 * @param now the time to which ages refer
 * @param failure why the reports could not be read; empty if they were
 */
public record SitesView(
        List<SiteReport> sites, boolean isAttended, List<FailoverReport> failovers, Instant now, String failure) {
    public static final SitesView NONE = new SitesView(List.of(), false, List.of(), Instant.EPOCH, "");

    private static final int MAX_NAMED = 10;

    /** Returns the lines for {@code muster status}. */
    public List<String> sentences() {
        List<String> lines = new ArrayList<>();
        failureSentence().ifPresent(lines::add);
        sites.forEach(site -> lines.add(sentence(site)));
        lines.addAll(failoverSentences(false));
        lines.addAll(failoverSentences(true));
        return lines;
    }

    public Optional<String> failureSentence() {
        return failure.isEmpty() ? Optional.empty() : Optional.of("the state of other sites is unknown: " + failure);
    }

    /** Describes a site and the age of its copies. */
    public String sentence(SiteReport site) {
        String copies = "the copies of " + site.services() + (site.services() == 1 ? " service" : " services");
        String contact = site.services() == 0 ? "there is contact" : copies + " are current";
        String kept =
                site.services() == 0 ? "there are no copies" : copies + " stay until they are " + site.stale() + " old";
        String age = site.age(isAttended, now)
                .map(time -> " for " + DurationText.rough(time))
                .orElse("");
        String state = switch (site.state(isAttended)) {
            case CURRENT -> contact;
            case INCOMPLETE -> "there is contact, but " + site.problem();
            case UNREACHABLE ->
                site.problem().endsWith(SiteReport.STILL_SERVED)
                        ? "no contact" + age + ": " + site.problem() + ", for at most " + site.stale()
                        : "no contact" + age + "; " + kept + " (" + site.problem() + ")";
            case UNATTENDED -> "no mirror is active; its copies are not updated, and expire";
        };
        return "site " + site.name() + ": " + state;
    }

    /**
     * Returns a sentence for each of the first 10 local services that have instances of other sites. With {@code always}, these are
     * the services whose failover rule always includes other sites; otherwise those that have failed over.
     */
    public List<String> failoverSentences(boolean always) {
        List<String> all = failovers.stream()
                .filter(failover -> failover.isAlways() == always)
                .map(FailoverReport::sentence)
                .toList();
        String rest =
                "these are " + MAX_NAMED + " of " + all.size() + " such services; 'muster status -w json' has all";
        return all.size() <= MAX_NAMED
                ? all
                : Stream.concat(all.stream().limit(MAX_NAMED), Stream.of(rest)).toList();
    }

    /** Adds the sites and failovers to a JSON object. Adds nothing in a cluster without a mirror. */
    void put(JsonFields fields) {
        if (!failure.isEmpty()) {
            fields.text("sitesUnknown", failure);
        } else if (!sites.isEmpty()) {
            fields.array("sites", sites.stream().map(this::siteJson).toList())
                    .array(
                            "servedFromOtherSites",
                            failovers.stream().map(SitesView::failoverJson).toList());
        }
    }

    private JsonObject siteJson(SiteReport site) {
        JsonFields fields = new JsonFields()
                .text("name", site.name())
                .text("state", site.state(isAttended).text())
                .number("services", site.services())
                .text("problem", site.problem());
        site.age(isAttended, now).ifPresent(age -> fields.millis("ageMillis", age));
        return fields.toObject();
    }

    private static JsonObject failoverJson(FailoverReport failover) {
        return new JsonFields()
                .text("service", failover.service())
                .texts("sites", failover.sites())
                .flag("always", failover.isAlways())
                .toObject();
    }
}
