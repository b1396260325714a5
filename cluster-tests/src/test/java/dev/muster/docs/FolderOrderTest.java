// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The dependencies between the top-level folders follow the picture in the map of the code. */
final class FolderOrderTest {
    private static final String DEPENDENCIES =
            "/project/dependencies/dependency[groupId='dev.muster' and not(artifactId='test-support' and scope='test')]/artifactId";

    private final List<List<String>> fromTheTop = Document.of("docs/internals/code.md")
            .text()
            .replaceFirst("(?s).*?```text\n(.*?)```.*", "$1")
            .lines()
            .map(line -> List.of(line.replaceFirst(" {4,}.*", "").split(" +")))
            .toList();

    @Test
    void aFolderDependsOnlyOnFoldersBelowIt() {
        Map<Pom, String> folders = new HashMap<>();
        Map<String, String> folderOfArtifact = new HashMap<>();
        Path top = Repository.path("pom.xml").getParent();
        for (Path file : Repository.files("/pom.xml")) {
            Pom pom = Pom.read(file);
            folders.put(pom, top.relativize(file).getName(0).toString());
            folderOfArtifact.put(pom.values("/project/artifactId").get(0), folders.get(pom));
        }

        assertThat(folderOfArtifact).containsEntry("registry-tls", "common");
        folders.forEach((pom, folder) -> assertThat(pom.values(DEPENDENCIES))
                .as("the dependencies of %s", pom.values("/project/artifactId"))
                .filteredOn(used -> !folder.equals(folderOfArtifact.get(used)))
                .allMatch(used -> row(folderOfArtifact.get(used)) > row(folder), "is in a lower folder"));
    }

    private int row(String folder) {
        return IntStream.range(0, fromTheTop.size())
                .filter(row -> fromTheTop.get(row).contains(folder))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the picture lacks the folder " + folder));
    }
}
