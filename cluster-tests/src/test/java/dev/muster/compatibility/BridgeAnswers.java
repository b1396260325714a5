// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Lists what the bridges of a node answer about the instances of {@link #register}: one line for each status, header, field
 * and record. A value that changes with time or release is listed by its type.
 */
final class BridgeAnswers {
    private static final String JSON = "application/json";
    private static final String EUREKA_INSTANCE = "/eureka/apps/SHOP/10.0.7.1:shop:8080";
    private static final List<String> READS = List.of(
            "/eureka/apps",
            "/eureka/apps/delta",
            "/eureka/apps/SHOP",
            EUREKA_INSTANCE,
            "/eureka/namespaces/test/apps",
            "/v1/catalog/services",
            "/v1/catalog/service/web",
            "/v1/health/service/web",
            "/v1/health/service/web?passing&tag=v1",
            "/v1/health/state/any",
            "/v1/agent/self",
            "/v1/status/leader");
    private static final List<String> DNS_QUERIES = List.of(
            "A web.service.muster",
            "AAAA web.service.muster",
            "SRV _web._tcp.service.muster",
            "SRV _grpc._tcp.web.service.muster",
            "A web.test.ns.muster");
    private static final Pattern CHANGING =
            Pattern.compile(".*(Timestamp|Index|versions__delta|/delta .*|/self .*|/leader )");
    private static final Pattern XML_ELEMENT = Pattern.compile("<([\\w.-]+)[ />]");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Set<String> lines = new TreeSet<>();
    private final int port;

    private BridgeAnswers(int port) {
        this.port = port;
    }

    /** Registers the instances and prints the lines. Argument: the client port of a node on this host. */
    public static void main(String[] arguments) throws IOException, InterruptedException, NamingException {
        int port = Integer.parseInt(arguments[0]);
        new BridgeAnswers(port).register();
        of(port).forEach(System.out::println);
    }

    /** Returns the lines for the node with this client port. */
    static Set<String> of(int port) throws IOException, InterruptedException, NamingException {
        BridgeAnswers answers = new BridgeAnswers(port);
        for (String path : READS) {
            answers.read(path);
        }
        XML_ELEMENT
                .matcher(answers.send("GET", EUREKA_INSTANCE, "application/xml", "")
                        .body())
                .results()
                .forEach(element -> answers.lines.add("XML of an instance: " + element.group(1)));
        answers.resolve();
        answers.lines.addAll(XdsAnswers.of("127.0.0.1:" + port, "web"));
        answers.call("PUT", EUREKA_INSTANCE);
        answers.call("PUT", "/eureka/apps/SHOP/unknown");
        return answers.lines;
    }

    private void register() throws IOException, InterruptedException {
        String web = """
                {"zone": "eu-1a", "weight": 50, "metadata": {"tags": "v1,edge", "team": "sales"}, "endpoints": [
                 {"name": "http", "protocol": "http", "host": "%1$s", "port": 80},
                 {"name": "grpc", "protocol": "grpc", "host": "%1$s", "port": 9090}]}""";
        write("PUT", "/v1/services/web/web-1", web.formatted("10.0.7.2"));
        write("PUT", "/v1/services/web/web-2", web.formatted("2001:db8::7"));
        write("PUT", "/v1/services/web/web-3?namespace=test", web.formatted("10.0.7.3"));
        write("POST", "/eureka/apps/SHOP", """
                {"instance": {"instanceId": "10.0.7.1:shop:8080", "app": "SHOP", "hostName": "shop-1.example.org",
                 "ipAddr": "10.0.7.1", "status": "UP", "vipAddress": "shop", "port": {"$": 8080, "@enabled": "true"},
                 "healthCheckUrl": "http://10.0.7.1:8080/health", "metadata": {"zone": "eu-1b", "team": "sales"},
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
                 "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 3600}}}""");
    }

    private void write(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, JSON, body);
        if (response.statusCode() >= 300) {
            throw new IllegalStateException(method + " " + path + ": " + response.statusCode() + " " + response.body());
        }
    }

    private void read(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = call("GET", path);
        response.headers().map().keySet().stream()
                .filter(name -> name.startsWith("x-consul-"))
                .forEach(name -> lines.add(path + " header " + name));
        addFields(path + " ", JsonParser.parseString(response.body()));
    }

    private HttpResponse<String> call(String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, JSON, "");
        lines.add(method + " " + path + ": " + response.statusCode());
        return response;
    }

    private void addFields(String path, JsonElement value) {
        if (value instanceof JsonObject object) {
            object.entrySet().forEach(field -> addFields(path + "." + field.getKey(), field.getValue()));
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> addFields(path + "[]", item));
        } else if (CHANGING.matcher(path).matches()) {
            JsonFieldNames.of(value).forEach(type -> lines.add(path + type));
        } else {
            lines.add(path + " = " + value);
        }
    }

    private HttpResponse<String> send(String method, String path, String type, String body)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + path))
                        .method(method, BodyPublishers.ofString(body))
                        .header("Accept", type)
                        .header("Content-Type", type)
                        .build(),
                BodyHandlers.ofString());
    }

    @SuppressWarnings("BanJNDI") // Justification: reads DNS records of a node of the test, and no objects.
    private void resolve() throws NamingException {
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + (port + 3));
        DirContext dns = new InitialDirContext(settings);
        try {
            for (String query : DNS_QUERIES) {
                String[] words = query.split(" ", 2);
                for (Attribute records : Collections.list(
                        dns.getAttributes(words[1], new String[] {words[0]}).getAll())) {
                    Collections.list(records.getAll()).forEach(record -> lines.add("DNS " + query + " = " + record));
                }
            }
        } finally {
            dns.close();
        }
    }
}
