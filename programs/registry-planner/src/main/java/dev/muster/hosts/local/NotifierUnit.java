// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.TextFile;
import dev.muster.config.YamlDocument;
import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The unit of the keeper that sends messages about problems. */
public record NotifierUnit(LocalHost host) {
    private static final String NAME = "registry-notifier";

    boolean exists() {
        return Files.exists(ManifestOnHost.pathOf(host, NAME));
    }

    void createUser() throws IOException {
        host.accounts().create(Ownership.NOTIFIER, "/nonexistent");
    }

    /**
     * Sends a test message to the URL, and then starts the notifier unless it runs. If the test fails, the former URL
     * is kept.
     */
    public void install(String url) throws IOException {
        createUser();
        Path file = host.path(HostFile.NOTIFIER_URL);
        Path draft = OwnedFiles.draft(file, url + "\n");
        try {
            host.files().apply(draft, HostFile.NOTIFIER_URL.ownership());
            host.muster()
                    .asUser(Ownership.NOTIFIER, "notify", "--test", "--url-file", draft)
                    .runSilently();
            DurableFile.move(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
        Path manifest = ManifestOnHost.pathOf(host, NAME);
        if (!exists()) {
            YamlDocument example = YamlDocument.parse(
                    TextFile.read(host.installation().programs().resolve("conf/keeper/" + NAME + ".yaml.example")));
            boolean hasTls = host.system().has(HostFile.NOTIFIER_CERTIFICATE);
            host.files().put(manifest, OwnedFiles.PUBLIC, (hasTls ? example : example.with("environment", "")).text());
            host.keeper().offer(manifest);
        }
        host.keeper().startUnlessItHasRead(manifest);
        host.muster().command("keeper", "start", NAME).runSilently();
    }

    /** Restarts the notifier, which then has the release and the endpoints of its host. A stopped one stays stopped. */
    public void restart() throws IOException {
        if (exists() && isReady()) {
            host.muster().command("keeper", "restart", NAME).runSilently();
        }
    }

    private boolean isReady() throws IOException {
        return host.muster().command("keeper", "ps", "--write-out", "simple").withoutErrors().result().rows().stream()
                .anyMatch(cells -> cells.get(0).equals(NAME) && cells.contains("ready"));
    }
}
