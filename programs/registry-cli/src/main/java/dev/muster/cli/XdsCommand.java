// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import com.google.gson.JsonObject;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.JsonFields;
import dev.muster.config.HostPort;
import dev.muster.host.HostName;
import dev.muster.tls.TlsFiles;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;

/** {@code muster xds}: helps gRPC clients to find services by xDS. Sends no request. */
@Command(name = "xds", header = "Configures gRPC clients that find services by xDS.")
final class XdsCommand {
    private final Context context;

    XdsCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "bootstrap",
            header = "Prints the file that GRPC_XDS_BOOTSTRAP names.",
            description = {
                "It contains --endpoints, --namespace and the files for TLS. Clients in Go and Java, and all clients with TLS, "
                        + "need one DNS name with the addresses of all nodes.",
                "Example: muster xds bootstrap --endpoints registry.example.org:7440 > xds.json"
            })
    int bootstrap() {
        CommandSettings settings = context.settings();
        String client = HostName.orElse("client");
        JsonObject locality = new JsonObject();
        List.of("region", "zone", "sub_zone").forEach(part -> locality.addProperty(part, ""));
        JsonFields node = new JsonFields()
                .text("id", client)
                .text("cluster", settings.namespaceOrDefault())
                // gRPC clients for Node.js require the field "locality", even with empty values.
                .object("locality", locality);
        JsonFields credentials = new JsonFields().text("type", settings.tls().isPresent() ? "tls" : "insecure");
        settings.tls().ifPresent(files -> credentials.object("config", tls(files)));
        JsonFields server = new JsonFields()
                .text("server_uri", target(settings, client))
                .array("channel_creds", List.of(credentials.toObject()))
                .texts("server_features", List.of("xds_v3"));
        JsonFields file = new JsonFields()
                .array("xds_servers", List.of(server.toObject()))
                .object("node", node.toObject());
        context.output().document(file.toObject());
        return ExitCode.OK.number();
    }

    /**
     * Returns a single gRPC target that contains the addresses of all nodes. A separate target for each node would not fail over: an
     * xDS client stays with the first target, even while that node is down.
     *
     * @param client decides the order of the nodes, so that not all clients connect to the same one
     */
    private static String target(CommandSettings settings, String client) {
        List<String> endpoints = new ArrayList<>(settings.endpoints().addresses());
        if (endpoints.size() == 1) {
            return parse(endpoints.get(0), settings).toString();
        }
        if (endpoints.isEmpty() || settings.tls().isPresent()) {
            throw new CliException(
                    ExitCode.INVALID,
                    settings.endpoints().origin() + ": " + String.join(",", endpoints)
                            + " (expected with TLS: one DNS name"
                            + " with the addresses of all nodes, which their certificates contain, and the port)");
        }
        Collections.shuffle(endpoints, new Random(client.hashCode()));
        List<InetAddress> addresses = new ArrayList<>();
        List<String> targets = new ArrayList<>();
        for (String endpoint : endpoints) {
            HostPort node = parse(endpoint, settings);
            InetAddress address = resolve(node.host());
            addresses.add(address);
            targets.add(new HostPort(address.getHostAddress(), node.port()).toString());
        }
        long ipv4 = addresses.stream().filter(Inet4Address.class::isInstance).count();
        if (ipv4 != 0 && ipv4 != addresses.size()) {
            throw CliException.invalid(
                    settings.endpoints().origin() + ": " + String.join(",", endpoints),
                    "addresses of IPv4 only, or of IPv6 only");
        }
        return (ipv4 == 0 ? "ipv6:" : "ipv4:") + String.join(",", targets);
    }

    private static HostPort parse(String endpoint, CommandSettings settings) {
        return Converters.parse(settings.endpoints().origin(), endpoint, HostPort::parse);
    }

    private static InetAddress resolve(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new CliException(
                    ExitCode.INVALID, host + ": the name has no address (expected: the name or address of a node)", e);
        }
    }

    private static JsonObject tls(TlsFiles files) {
        JsonObject config = new JsonObject();
        BiConsumer<String, Path> add =
                (name, file) -> config.addProperty(name, file.toAbsolutePath().toString());
        add.accept("ca_certificate_file", files.authorities());
        files.certificate().ifPresent(file -> add.accept("certificate_file", file));
        files.key().ifPresent(file -> add.accept("private_key_file", file));
        return config;
    }
}
