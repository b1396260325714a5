// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test of the starter must not pass because of a setting that users are not told. */
final class SpringSettingsTest {
    private static final List<String> TESTS =
            List.of("integrations/muster-spring-boot-starter/src/test", "integrations/tests/eureka-migration/src/test");

    /** The name of a setting, up to the index of a list. */
    private static final String NAME = "(?:muster|eureka|spring\\.(?:cloud|config|lifecycle))(?:\\.[a-z][\\w-]*)+";

    private static final Pattern IN_TESTS = Pattern.compile("(?m)(?<=^|\"|--)" + NAME + "(?=[\"=\\[])");
    private static final Pattern IN_MANUAL = Pattern.compile(NAME);

    /** The beginnings of the settings that users do not need. */
    private static final List<String> ONLY_FOR_TESTS = List.of(
            // Switch off libraries that only other tests need.
            "spring.cloud.config.enabled",
            "spring.cloud.gateway.server.webflux.enabled",
            "eureka.client.jersey.enabled",
            // Make a test stricter.
            "spring.cloud.config.fail-fast",
            "spring.cloud.config.retry.",
            "spring.cloud.discovery.client.health-indicator.",
            "spring.cloud.service-registry.auto-registration.fail-fast",
            // Make Eureka faster, or run its server.
            "eureka.client.fetch-registry",
            "eureka.client.initial-instance-info-replication-interval-seconds",
            "eureka.client.instance-info-replication-interval-seconds",
            "eureka.instance.lease-renewal-interval-in-seconds",
            "eureka.server.",
            // Describe the applications of a test.
            "muster.discovery.metadata.",
            "muster.routing.selectors.",
            "spring.config.additional-location",
            "spring.cloud.discovery.client.simple.",
            "spring.cloud.gateway.server.webflux.routes",
            "spring.cloud.loadbalancer.clients.");

    @Test
    void theManualHasEachSettingThatTheTestsNeed() throws IOException {
        Set<String> used = new TreeSet<>();
        for (String folder : TESTS) {
            try (Stream<Path> files = Files.walk(Repository.path(folder))) {
                files.filter(Files::isRegularFile).forEach(file -> used.addAll(names(IN_TESTS, Repository.read(file))));
            }
        }
        Set<String> documented = names(
                IN_MANUAL,
                Document.of("docs/using/spring.md").text()
                        + Document.of("docs/reference/spring.md").text()
                        + Document.of("docs/reference/spring-properties.md").text()
                        + Document.of("docs/using/eureka.md").text()
                        + Document.of("docs/reference/eureka.md").text());

        assertThat(used)
                .filteredOn(name ->
                        !documented.contains(name) && ONLY_FOR_TESTS.stream().noneMatch(name::startsWith))
                .as("settings that are neither in the manual nor in ONLY_FOR_TESTS")
                .isEmpty();
        assertThat(ONLY_FOR_TESTS).allMatch(start -> used.stream().anyMatch(name -> name.startsWith(start)), "is used");
    }

    private static Set<String> names(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(toCollection(TreeSet::new));
    }
}
