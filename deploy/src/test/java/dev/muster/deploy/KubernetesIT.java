// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.Manifests.items;
import static dev.muster.deploy.Manifests.text;
import static dev.muster.deploy.Manifests.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The manifests for Kubernetes: the form of their certificates, and containers of the image with their settings. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Tag("timed")
@Timeout(600)
final class KubernetesIT {
    private static final Path MANIFESTS = Path.of("kubernetes/muster.yaml");
    private static final Path CERT_MANAGER = Path.of("kubernetes/certificates.yaml");
    private static final Path BACKUP = Path.of("kubernetes/backup.yaml");
    private static final String POD = "spec/template/spec/";
    private static final String DATA = "/var/lib/muster";
    private static final int USER_OF_OPENSHIFT = 1_000_650_000;
    private static final Duration SOON = Duration.ofMinutes(3);

    /** Writes certificates and keys as cert-manager does for the manifests. The names of the nodes are in $0. */
    private static final String CERTIFICATES = """
            issue() {
              mkdir "$1"
              openssl genrsa -traditional -out "$1/tls.key" 2048
              openssl req -new -key "$1/tls.key" -subj "/CN=$2" |
                openssl x509 -req -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 30 -extfile <(echo "$3") -out "$1/tls.crt"
              cp ca.pem "$1/ca.crt"
            }
            openssl genrsa -traditional -out ca-key.pem 2048
            openssl req -x509 -new -key ca-key.pem -subj /CN=muster-authority -days 30 -out ca.pem
            issue tls muster "subjectAltName=$0
            extendedKeyUsage=serverAuth,clientAuth"
            issue operator operator extendedKeyUsage=clientAuth
            issue backup backup extendedKeyUsage=clientAuth
            cp operator/tls.crt operator.pem
            cp operator/tls.key operator-key.pem
            """;

    @TempDir
    private Path folder;

    private Rack rack;

    @Test
    void certificatesFollowThePublishedSchema() throws Exception {
        String models = "io.fabric8.certmanager.api.model.v1.";
        requireSchema(models + "Certificate");
        List<JsonObject> manifests =
                new ArrayList<>(Manifests.read(CERT_MANAGER).objects());
        manifests.add(Manifests.read(BACKUP).get("Certificate/muster-backup"));
        for (JsonObject manifest : manifests) {
            assertThat(text(manifest, "apiVersion")).isEqualTo("cert-manager.io/v1");
            assertHasType(new Gson().fromJson(manifest, Map.class), Class.forName(models + text(manifest, "kind")));
        }
        assertThat(manifests).hasSize(6);
        assertThatThrownBy(() -> assertHasType(
                        Map.of("spec", Map.of("dnsName", "muster")), Class.forName(models + "Certificate")))
                .hasMessageContaining("getDnsName");
    }

    private static void requireSchema(String model) {
        try {
            Class.forName(model);
        } catch (ClassNotFoundException e) {
            abort("skipped: the schema " + model + " is missing; run this test with -Ppackages");
        }
    }

    /** Fails if a field is unknown or has another type. The parser of these models would accept unknown fields. */
    private static void assertHasType(Object value, Type type) throws NoSuchMethodException {
        if (type instanceof ParameterizedType container) {
            assertThat(value).isInstanceOf((Class<?>) container.getRawType());
            Type[] arguments = container.getActualTypeArguments();
            for (Object item : value instanceof Map<?, ?> map ? map.values() : (List<?>) value) {
                assertHasType(item, arguments[arguments.length - 1]);
            }
        } else if (value instanceof Map<?, ?> fields) {
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                String name = String.valueOf(field.getKey());
                String getter = "get" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
                assertHasType(
                        field.getValue(), ((Class<?>) type).getMethod(getter).getGenericReturnType());
            }
        } else if (type.getTypeName().endsWith(".Duration")) {
            assertThat(value).asString().matches("([0-9]+[hms])+");
        } else {
            assertThat(value).isInstanceOf((Class<?>) type);
        }
    }

    @Test
    void clusterGrowsShrinksAndIsRestoredFromARegularBackup() throws Exception {
        ContainerImageIT.requireImage();
        rack = Rack.start(folder);
        try {
            List<String> variables = new ArrayList<>(variables(nodes()));
            variables.add("MUSTER_JAVA_OPTS=-XX:TieredStopAtLevel=1");
            rack.load(ContainerImageIT.IMAGE, variables.toArray(String[]::new));
            rack.runAs(USER_OF_OPENSHIFT);
            rack.publishNames();
            configure();
            startWithTheNamesOfTheEarlierRelease();
            growAndShrink();
            restore(regularBackup());
        } finally {
            rack.switchOff();
        }
    }

    /** Clients in other namespaces learn the addresses of the members from the nodes. */
    private void startWithTheNamesOfTheEarlierRelease() throws Exception {
        for (int pod = 0; pod < 3; pod++) {
            start("muster-" + pod, "env", "-u", "MUSTER_PEERS", "muster", "server");
        }
        awaitMembers(3);
        command("muster", "services", "register", "orders/orders-1", "--endpoint", "grpc://10.0.0.5:8080");
        for (int pod = 2; pod >= 0; pod--) {
            rack.stopContainer("muster-" + pod);
            start("muster-" + pod);
            awaitMembers(3);
        }
        assertThat(command("muster", "status", "--endpoints", "muster-0.muster.reg.svc:7440"))
                .contains("muster-1.muster.reg.svc:7440", "muster-2.muster.reg.svc:7440");
    }

    private void growAndShrink() throws Exception {
        String five = "MUSTER_PEERS=$MUSTER_PEERS,muster-3=muster-3.muster.reg.svc:7440,"
                + "muster-4=muster-4.muster.reg.svc:7440 exec muster server";
        start("muster-3", "sh", "-c", five);
        start("muster-4", "sh", "-c", five);
        runManual("kubernetes.md", "More or fewer nodes", 0);
        awaitMembers(5);

        runManual("kubernetes.md", "More or fewer nodes", 1);
        rack.stopContainer("muster-4");
        rack.stopContainer("muster-3");
        awaitMembers(3);
    }

    /** Runs the container of backup.yaml until its script has copied a backup. Returns the copy. */
    private Path regularBackup() throws Exception {
        runManual("kubernetes-backup.md", "Backups", 1);
        JsonObject backups = Manifests.read(BACKUP).get("StatefulSet/muster-backup");
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(variables(backups));
        command.addAll(List.of("MUSTER_ENDPOINTS=muster-0.muster:7440", "muster"));
        texts(backups, POD + "containers/0/args").forEach(word -> command.add(word.replace("/backups", DATA)));
        command.add("--then=/etc/muster/then");
        start("backup-9", command.toArray(String[]::new));
        await().atMost(SOON)
                .until(() ->
                        rack.execute("backup-9", "test", "-e", DATA + "/copy").code() == 0);
        await().atMost(SOON).until(() -> command("muster", "status").contains("last good one"));
        assertThat(rack.execute("muster-0", "muster", "doctor").text())
                .doesNotContain("no backup is registered")
                .doesNotContain("chmod", "chown");
        Path copy = folder.resolve("settings/muster.backup");
        succeeds(rack.shell("cp rack/backup-9/disk/copy " + copy));
        rack.stopContainer("backup-9");
        return copy;
    }

    /** Does what pods.sh does in the init containers. */
    private void restore(Path backup) throws Exception {
        List<String> pods = List.of("muster-0", "muster-1", "muster-2");
        for (String pod : pods) {
            rack.stopContainer(pod);
            Files.createFile(backup.resolveSibling(pod));
        }
        rack.configure(backup.getParent());
        String[] hold = texts(nodes(), POD + "initContainers/0/command").stream()
                .map(word -> word.replaceAll("/run/(hold|settings)", "/etc/muster"))
                .toArray(String[]::new);
        for (String pod : pods) {
            rack.startContainer(pod, hold);
            // The script that prepares the container has the same words at the end of its command line.
            await().atMost(SOON).until(() -> rack.describeProgram(pod).contains("\nbash -c trap"));
            for (String step : List.of("prepare", "exchange")) {
                String withInput = "bash -ec \"$0\" " + DATA + " </etc/muster/muster.backup";
                succeeds(rack.execute(pod, "sh", "-c", withInput, scriptOfStep(step)));
            }
            rack.stopContainer(pod);
        }
        for (String pod : pods) {
            start(pod);
        }
        awaitMembers(3);
        assertThat(command("muster", "services", "get", "orders")).contains("orders-1");
        assertThat(command("muster", "events", "ls", "--type", "restored")).containsIgnoringCase("restored");
        assertThat(command("sh", "-c", "stat -c %u:%g " + DATA + "/before-restore/*/identity"))
                .contains(USER_OF_OPENSHIFT + ":10001");
    }

    private static String scriptOfStep(String name) throws IOException {
        Matcher script =
                Pattern.compile("readonly " + name + "='([^']*)'").matcher(Files.readString(Path.of("pods.sh")));
        assertThat(script.find()).as(name).isTrue();
        return script.group(1);
    }

    /** Runs the lines of a block that begin with "kubectl exec". */
    private void runManual(String page, String heading, int block) throws Exception {
        String exec = "kubectl exec muster-0 -c muster -- ";
        List<String> lines = Manual.commands(page, heading)
                .get(block)
                .lines()
                .filter(line -> line.startsWith(exec))
                .toList();
        assertThat(lines).isNotEmpty();
        for (String line : lines) {
            command("sh", "-c", line.substring(exec.length()));
        }
    }

    /** Starts a container whose name ends with a digit, from which it gets its address. */
    private void start(String name, String... command) throws Exception {
        rack.startContainer(name, command);
        rack.plugIn(name, "10.77.0.1" + name.charAt(name.length() - 1));
        rack.publishNames();
    }

    /** Each question starts a JVM, which competes with the nodes. */
    private void awaitMembers(int count) {
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(3))
                .until(() -> rack.execute("muster-0", "muster", "status")
                        .text()
                        .contains("%d of %d members serve".formatted(count, count)));
    }

    /** Runs a command as "kubectl exec muster-0" does. */
    private String command(String... words) throws Exception {
        return succeeds(rack.execute("muster-0", words));
    }

    private static String succeeds(Result result) {
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    /** Gives the settings, the secrets and a script for backups to all containers, in the places that the manifests name. */
    private void configure() throws Exception {
        JsonObject certificate = Manifests.read(CERT_MANAGER).get("Certificate/muster-tls");
        String names = Stream.concat(
                        texts(certificate, "spec/dnsNames").stream().map(name -> "DNS:" + name),
                        texts(certificate, "spec/uris").stream().map(uri -> "URI:" + uri))
                .collect(Collectors.joining(","));
        succeeds(
                Script.run(Files.createDirectory(folder.resolve("tls")), Map.of(), "bash", "-ec", CERTIFICATES, names));
        Path all = Files.createDirectory(folder.resolve("settings"));
        succeeds(Script.run(folder, Map.of(), "cp", "-R", "tls/tls", "tls/operator", "tls/backup", "settings"));
        Files.writeString(
                all.resolve("muster.yaml"),
                text(Manifests.read(MANIFESTS).get("ConfigMap/muster"), "data/muster.yaml"));
        Script.write(all.resolve("then"), "#!/bin/bash\ncd " + DATA + " && cp \"$1\" part && mv part copy\n");
        rack.configure(all);
    }

    private static JsonObject nodes() throws IOException {
        return Manifests.read(MANIFESTS).get("StatefulSet/muster");
    }

    /** The variables of the container of a StatefulSet in the namespace reg, without the name of the pod. */
    private static List<String> variables(JsonElement set) {
        return items(set, POD + "containers/0/env").stream()
                .filter(variable -> !text(variable, "value").isEmpty())
                .map(variable -> text(variable, "name") + "=" + text(variable, "value"))
                .map(variable -> variable.replace("$(POD_NAMESPACE)", "reg").replace("/run/settings", "/etc/muster"))
                .toList();
    }
}
