// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the syntax of the facts that the planner passes on: into the files and commands of other hosts, into local file names, or as
 * ssh destinations. An answer with an invalid fact is rejected as a whole. Stateless.
 */
final class FactRules {
    static final int MAX_FACTS = 20_000;

    private static final String NAME = "[a-z0-9][a-z0-9._-]{0,127}";
    private static final String PLACE = "[A-Za-z0-9_:][A-Za-z0-9._:%-]{0,254}";
    private static final String ENDPOINT = "[A-Za-z0-9_\\[][A-Za-z0-9._:%\\[\\]-]{0,300}";
    /** The syntax of an endpoint list. It is restricted because the value is written to a file that a shell reads as root. */
    private static final String ENDPOINTS = "[A-Za-z0-9_\\[][A-Za-z0-9._:%\\[\\]/=, -]{0,10000}";

    private static final String MEMBER = NAME + "=" + ENDPOINT + "( \\S{1,255})?";
    private static final String BASE64 = "[A-Za-z0-9+/=]+";
    private static final int MAX_QUOTED_CHARS = 80;

    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0a-\\x1f\\x7f]");
    private static final Map<String, Pattern> FORMS = Map.ofEntries(
            Map.entry("address", Pattern.compile(PLACE)),
            Map.entry("address-of", Pattern.compile(PLACE)),
            Map.entry("node", Pattern.compile(NAME)),
            Map.entry("member", Pattern.compile(MEMBER)),
            Map.entry("former", Pattern.compile(MEMBER)),
            Map.entry("standby", Pattern.compile(ENDPOINTS)),
            Map.entry("endpoints", Pattern.compile(ENDPOINTS)),
            Map.entry("serves", Pattern.compile(NAME)),
            Map.entry("runs", Pattern.compile(NAME + " \\d{1,9} .+")),
            Map.entry("authority", Pattern.compile(BASE64)),
            Map.entry("keeper-certificate", Pattern.compile(BASE64)));

    private FactRules() {}

    /** Returns why an answer cannot be used, if it cannot. */
    static Optional<String> problem(List<String> facts) {
        if (facts.size() > MAX_FACTS) {
            return Optional.of("its answer has " + facts.size() + " lines (expected: at most " + MAX_FACTS + ")");
        }
        return facts.stream()
                .filter(fact -> !isValid(fact))
                .findFirst()
                .map(fact -> CONTROL.matcher(fact.substring(0, Math.min(fact.length(), MAX_QUOTED_CHARS)))
                        .replaceAll("?"))
                .map(fact -> "its answer has the invalid line \"" + fact
                        + "\" (expected: plain names and addresses); see its files in /etc/muster");
    }

    private static boolean isValid(String fact) {
        String[] sides = fact.strip().split(" ", 2);
        Pattern form = FORMS.get(sides[0].startsWith("address-of-") ? "address-of" : sides[0]);
        return !CONTROL.matcher(fact).find()
                && (form == null
                        || sides.length == 1
                        || form.matcher(sides[1].strip()).matches());
    }
}
