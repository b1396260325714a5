// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Stores the certificate and key of the person who runs {@code hosts.sh} in a temporary directory that only root can
 * read, and prepares commands that use them. Lasts for one request. For one thread.
 */
final class OperatorSession implements AutoCloseable {
    private final LocalHost host;
    private final Path directory;
    private final boolean hasCertificate;

    /**
     * Stores the operator's files. Unless {@code hosts.sh} has set up TLS for the cluster, commands use the keeper's
     * credentials instead.
     */
    OperatorSession(LocalHost host, PemFiles operator) throws IOException {
        this.host = host;
        this.hasCertificate = !operator.isEmpty() && host.certificates().areUsed();
        this.directory = TemporaryDirectories.create(host);
        try {
            for (Map.Entry<String, String> file : operator.byName().entrySet()) {
                var _ = write(file.getKey(), file.getValue());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Writes a secret that is deleted with the certificate. */
    Path write(String name, String text) throws IOException {
        return TemporaryDirectories.write(directory, name, text);
    }

    /** Prepares a command of {@code muster}. */
    Command command(Object... arguments) throws IOException {
        return hasCertificate
                ? host.muster()
                        .asRoot(arguments)
                        .with(Map.of(
                                "MUSTER_CACERT", host.path(HostFile.AUTHORITIES).toString(),
                                "MUSTER_CERT",
                                        directory.resolve(PemFiles.CERTIFICATE).toString(),
                                "MUSTER_KEY", directory.resolve(PemFiles.KEY).toString()))
                : host.muster().command(arguments);
    }

    @Override
    public void close() throws IOException {
        DurableFile.deleteFolder(directory);
    }
}
