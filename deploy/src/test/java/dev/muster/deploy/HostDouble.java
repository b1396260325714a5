// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.hosts.files.Pem;
import dev.muster.hosts.local.HostSystem;
import dev.muster.hosts.local.NodeControl;
import dev.muster.hosts.local.Reply;
import dev.muster.hosts.local.RequestFailure;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.request.HostSession;
import dev.muster.hosts.request.OperatorRequest;
import dev.muster.hosts.request.RequestContext;
import dev.muster.hosts.wire.Frame;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.stream.Stream;

/** Answers for a host in {@link HostsStepsIT}, from the files in a directory, and records the requests there. */
record HostDouble(Path folder, String host) implements HostSession.Runner {
    /** Takes the directory, the host, and the marker of the start script. */
    public static void main(String[] arguments) throws IOException {
        HostDouble host = new HostDouble(Path.of(arguments[0]), arguments[1]);
        new HostSession(
                        HostSystem.real(),
                        System.in,
                        new FileOutputStream(FileDescriptor.out),
                        Frame.SILENCE_LIMIT,
                        host)
                .serve(arguments[2]);
    }

    @Override
    public void run(HostRequest request, RequestContext context) throws IOException {
        Reply reply = context.host().reply();
        String call = host + " " + request.label().replace(' ', '_') + " " + request + " release="
                + context.host().release() + "\n";
        Files.writeString(folder.resolve("calls"), call, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        if (request instanceof HostQuery.Survey) {
            Pem.certificatesIn(read(host + "-tls/ca.pem")).forEach(certificate -> reply.fact("authority", certificate));
            read(host).lines().forEach(reply::output);
        } else if (request instanceof HostChange.Install && has("packed")) {
            Files.copy(context.input(), folder.resolve("packed"), StandardCopyOption.REPLACE_EXISTING);
        } else if (request instanceof HostChange.InstallCertificates install) {
            for (Map.Entry<String, String> file : install.files().byName().entrySet()) {
                Files.writeString(
                        Files.createDirectories(folder.resolve(host + "-tls")).resolve(file.getKey()), file.getValue());
            }
        } else if (request instanceof HostQuery.Reach reach) {
            read("closed")
                    .lines()
                    .filter(line -> reach.endpoints().contains(line.split(" ", 2)[0]))
                    .forEach(reply::output);
            failIf(host + "-broken");
        } else if (request instanceof HostQuery.FindInventory && read(host).contains("layout")) {
            reply.output("inventory");
        } else if (request instanceof HostQuery.ListServing) {
            Stream.of("n2", "n3", "n1").forEach(node -> reply.fact("serves", node));
        } else if (request instanceof HostQuery.ListVersions) {
            Stream.of("n1", "n2", "n3").forEach(node -> reply.fact("runs", node + " 6 0.8.0"));
        } else if (request instanceof HostChange.Restart restart && restart.sparesListening()) {
            reply.output(NodeControl.SPARED);
        } else if (request instanceof OperatorRequest.Observe observe
                && observe.command().contains("spare")) {
            failIf("no-majority");
        }
    }

    private boolean has(String file) {
        return Files.exists(folder.resolve(file));
    }

    private String read(String file) throws IOException {
        return has(file) ? Files.readString(folder.resolve(file)) : "";
    }

    private void failIf(String file) throws RequestFailure {
        if (has(file)) {
            throw new RequestFailure("");
        }
    }
}
