// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.files.DurableFile;
import dev.muster.hosts.files.Pem;
import dev.muster.hosts.local.PemFiles;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.ssh.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes the steps that change the operator's TLS directory, and that install certificates on hosts. */
record CertificateSteps(StepContext context) {

    /** A node reloads its certificates when a connection opens at least 5 s after its last check. */
    private static final Duration RELOAD_TIME = Duration.ofSeconds(6);

    /** Runs a command of {@code muster tls} on the directory. */
    void run(String command, List<String> arguments) throws IOException, InterruptedException {
        run(context.tls(), command, arguments);
    }

    private void run(TlsDirectory tls, String command, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> words = Stream.concat(
                        Stream.of("tls", command, "--dir", tls.path().toString()), arguments.stream())
                .toList();
        int code = context.distribution()
                .muster(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        if (code != 0) {
            throw CommandFailure.reported(code);
        }
    }

    /** Creates the CA, with certificates for the operator, these nodes, the keepers and the backups. */
    void createAuthority(TlsDirectory tls, String nodes) throws IOException, InterruptedException {
        run(tls, "init", List.of("--nodes", nodes));
        run(tls, "add", context.cluster().clientCertificates());
    }

    /** Recreates a lost directory of certificates atomically. The new one also trusts the former CAs. */
    void replaceDirectory(String nodes, List<String> formerAuthorities) throws IOException, InterruptedException {
        TlsDirectory draft = new TlsDirectory(Path.of(context.tls().path() + ".new"));
        DurableFile.deleteFolder(draft.path());
        createAuthority(draft, nodes);
        String former = formerAuthorities.stream().map(Pem::of).collect(Collectors.joining());
        Files.writeString(draft.formerAuthorities(), former);
        Files.writeString(draft.authorities(), former, StandardOpenOption.APPEND);
        Files.move(draft.path(), context.tls().path(), StandardCopyOption.ATOMIC_MOVE);
    }

    void discard(String owner) throws IOException {
        Files.deleteIfExists(context.tls().key(owner));
        Files.deleteIfExists(context.tls().certificate(owner));
    }

    /** Gives each target its files. */
    void install(List<String> targets, Function<String, PemFiles> files) {
        context.hosts().everywhere(targets, host -> Call.of(new HostChange.InstallCertificates(files.apply(host))));
    }

    /** Waits until all nodes have reloaded their certificates. The wait is fixed, because a node does not report a reload. */
    void awaitReload() throws InterruptedException {
        TimeUnit.SECONDS.sleep(RELOAD_TIME.toSeconds());
    }
}
