// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks the POMs of the modules that users get from a Maven repository. */
final class PublishedModulesTest {
    private static final String BOM = "muster-bom";
    private static final String OWN_DEPENDENCIES =
            "/project/dependencies/dependency[groupId='dev.muster' and not(scope='test')]/artifactId";
    private static final Set<String> NODE =
            Set.of("registry-core", "registry-server", "registry-bridges", "registry-memory", "muster-testing");

    private final Map<String, Pom> published = Repository.files("/pom.xml").stream()
            .map(Pom::read)
            .filter(pom -> pom.values("/project/properties/maven.deploy.skip").contains("false"))
            .collect(toMap(pom -> pom.values("/project/artifactId").get(0), pom -> pom));

    @Test
    void theyAreTheDocumentedOnesAndInTheBom() {
        String section = Document.of("docs/internals/contributing.md")
                .text()
                .replaceFirst("(?s).*\n## Publish\n", "")
                .replaceFirst("(?s)\n## .*", "");
        assertThat(Document.code(section)).containsAll(published.keySet());

        Set<String> others =
                published.keySet().stream().filter(name -> !name.equals(BOM)).collect(toSet());
        assertThat(published.get(BOM).values("/project/dependencyManagement/dependencies/dependency/artifactId"))
                .containsExactlyInAnyOrderElementsOf(others);
    }

    @Test
    void theyNeedNoUnpublishedModule() {
        assertThat(published.values())
                .allSatisfy(pom -> assertThat(published.keySet())
                        .as("%s", pom.values("/project/artifactId"))
                        .containsAll(pom.values(OWN_DEPENDENCIES)));
    }

    @Test
    void allButThoseOfTheNodeAreCompiledForTheJavaOfServices() {
        assertThat(published.values())
                .filteredOn(pom -> !pom.values("/project/packaging").contains("pom"))
                .filteredOn(pom -> !NODE.containsAll(pom.values("/project/artifactId")))
                .isNotEmpty()
                .allSatisfy(pom -> assertThat(pom.values("/project/properties/maven.compiler.release"))
                        .as("%s", pom.values("/project/artifactId"))
                        .containsExactly("${services.java.release}"));
    }

    /** Maven Central rejects an artifact without one of these. */
    @Test
    void theirDescriptionsAreComplete() {
        assertThat(published.values()).allSatisfy(pom -> {
            assertThat(pom.values("/project/name")).hasSize(1);
            assertThat(pom.values("/project/description")).hasSize(1);
        });
        Pom parent = Pom.read(Repository.path("pom.xml"));
        assertThat(List.of("url", "licenses/license/url", "developers/developer/name", "scm/connection", "scm/url"))
                .allSatisfy(
                        field -> assertThat(parent.values("/project/" + field)).hasSize(1));
    }
}
