// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.config.HostPort;
import dev.muster.host.HostName;
import dev.muster.tls.TlsFiles;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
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
        JsonObject node = new JsonObject();
        node.addProperty("id", client);
        node.addProperty("cluster", settings.namespaceOrDefault());
        // Clients for Node.js need the field.
        node.add("locality", locality);

        JsonObject server = new JsonObject();
        server.addProperty("server_uri", target(settings, client));
        server.add("channel_creds", list(settings.tls().map(XdsCommand::tls).orElseGet(() -> credentials("insecure"))));
        JsonArray features = new JsonArray();
        features.add("xds_v3");
        server.add("server_features", features);

        JsonObject file = new JsonObject();
        file.add("xds_servers", list(server));
        file.add("node", node);
        context.output().document(file);
        return ExitCode.OK.number();
    }

    /**
     * Returns one target for all nodes. A client stays with the first of several targets, also while that node is down.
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
            throw new CliException(
                    ExitCode.INVALID,
                    settings.endpoints().origin() + ": " + String.join(",", endpoints)
                            + " (expected: addresses of IPv4 only, or of IPv6 only)");
        }
        return (ipv4 == 0 ? "ipv6:" : "ipv4:") + targets.stream().collect(Collectors.joining(","));
    }

    private static HostPort parse(String endpoint, CommandSettings settings) {
        try {
            return HostPort.parse(endpoint);
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.INVALID,
                    settings.endpoints().origin() + ": " + endpoint + " (expected: " + e.getMessage() + ")",
                    e);
        }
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
        config.addProperty(
                "ca_certificate_file", files.authorities().toAbsolutePath().toString());
        files.certificate()
                .ifPresent(file -> config.addProperty(
                        "certificate_file", file.toAbsolutePath().toString()));
        files.key()
                .ifPresent(file -> config.addProperty(
                        "private_key_file", file.toAbsolutePath().toString()));
        JsonObject credentials = credentials("tls");
        credentials.add("config", config);
        return credentials;
    }

    private static JsonObject credentials(String type) {
        JsonObject credentials = new JsonObject();
        credentials.addProperty("type", type);
        return credentials;
    }

    private static JsonArray list(JsonObject only) {
        JsonArray list = new JsonArray();
        list.add(only);
        return list;
    }
}
