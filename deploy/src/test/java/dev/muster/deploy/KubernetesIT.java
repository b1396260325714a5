// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.Gson;
import dev.muster.deploy.Script.Result;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The manifests for Kubernetes: their form, and a cluster of containers with their settings. */
@EnabledOnOs(OS.LINUX)
@Tag("packages")
@Timeout(600)
final class KubernetesIT {
    private static final Path MANIFESTS = Path.of("kubernetes/muster.yaml");
    private static final Path CERT_MANAGER = Path.of("kubernetes/certificates.yaml");
    private static final Duration SOON = Duration.ofMinutes(3);

    /** Writes certificates and keys as cert-manager does for kubernetes/certificates.yaml. */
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
            names=DNS:muster,DNS:*.muster
            for node in 0 1 2 3 4; do names+=,URI:muster://node/muster-$node; done
            issue tls muster "subjectAltName=$names
            extendedKeyUsage=serverAuth,clientAuth"
            issue operator operator extendedKeyUsage=clientAuth
            cp operator/tls.crt operator.pem
            cp operator/tls.key operator-key.pem
            """;

    @TempDir
    private Path folder;

    private Rack rack;

    @Test
    void manifestsFollowThePublishedSchema() throws Exception {
        String models = "io.kubernetes.client.openapi.models.V1";
        requireSchema(models + "Pod");
        for (Map<?, ?> manifest : manifests()) {
            // Fails if a field is unknown, is missing or has another type.
            Class.forName(models + manifest.get("kind"))
                    .getMethod("fromJson", String.class)
                    .invoke(null, new Gson().toJson(manifest));
        }
        assertThat(manifests().stream().map(manifest -> String.valueOf(manifest.get("kind"))))
                .containsExactly("ConfigMap", "Service", "PodDisruptionBudget", "StatefulSet");
    }

    @Test
    void certificatesFollowThePublishedSchema() throws Exception {
        String models = "io.fabric8.certmanager.api.model.v1.";
        requireSchema(models + "Certificate");
        List<Map<?, ?>> manifests = manifests(CERT_MANAGER);
        for (Map<?, ?> manifest : manifests) {
            assertThat(manifest.get("apiVersion")).isEqualTo("cert-manager.io/v1");
            assertHasType(manifest, Class.forName(models + manifest.get("kind")));
        }
        assertThat(manifests).hasSize(5);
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
        if (type instanceof ParameterizedType list) {
            assertThat(value).isInstanceOf((Class<?>) list.getRawType());
            for (Object item : (List<?>) value) {
                assertHasType(item, list.getActualTypeArguments()[0]);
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
    void clusterGrowsShrinksAndIsRestored() throws Exception {
        ContainerImageIT.requireImage();
        rack = Rack.start(folder);
        try {
            rack.load(ContainerImageIT.IMAGE, variables());
            rack.useGroupVolumes();
            rack.publishNames();
            runCluster();
        } finally {
            rack.switchOff();
        }
    }

    private void runCluster() throws Exception {
        Path tls = Files.createDirectory(folder.resolve("tls"));
        succeeds(Script.run(tls, Map.of(), "bash", "-ec", CERTIFICATES));
        String settings = settings();
        configure(settings);
        for (int pod = 0; pod < 3; pod++) {
            start(pod);
        }
        awaitMembers(3);
        command("muster", "services", "register", "orders/orders-1", "--endpoint", "grpc://10.0.0.5:8080");

        configure(settings.replace(
                "listen:", "  - muster-3=muster-3.muster:7440\n  - muster-4=muster-4.muster:7440\nlisten:"));
        start(3);
        start(4);
        command("muster", "members", "add", "muster-3");
        command("muster", "members", "add", "muster-4");
        awaitMembers(5);

        command("muster", "members", "remove", "muster-4");
        command("muster", "members", "remove", "muster-3");
        rack.stopContainer("muster-4");
        rack.stopContainer("muster-3");
        configure(settings);
        awaitMembers(3);

        Path backup = folder.resolve("muster.backup");
        succeeds(rack.muster("backup", "save", backup.toString(), "--endpoints", "muster-0.muster:7440"));
        for (int pod = 0; pod < 3; pod++) {
            rack.stopContainer("muster-" + pod);
        }
        Files.copy(backup, folder.resolve("settings/muster.backup"));
        rack.configure(folder.resolve("settings"));
        for (int pod = 0; pod < 3; pod++) {
            restore("muster-" + pod);
        }
        for (int pod = 0; pod < 3; pod++) {
            start(pod);
        }
        awaitMembers(3);
        assertThat(command("muster", "services", "get", "orders")).contains("orders-1");
        assertThat(command("stat", "-c", "%u:%g %a", "/var/lib/muster")).contains("0:10001 2770");
        assertThat(rack.execute("muster-0", "muster", "doctor").text())
                .contains("no backup is registered")
                .doesNotContain("chmod", "chown");
    }

    /** Puts the backup into an empty volume, while no node uses it. */
    private void restore(String pod) throws Exception {
        rack.startContainer(pod, "sleep", "1000");
        await().atMost(SOON)
                .until(() -> rack.execute(pod, "test", "-e", "/etc/muster/muster.backup")
                                .code()
                        == 0);
        succeeds(rack.execute(pod, "sh", "-c", "rm -r /var/lib/muster/*"));
        succeeds(rack.execute(
                pod, "muster", "backup", "restore", "/etc/muster/muster.backup", "--data", "/var/lib/muster"));
        rack.cutPower(pod);
    }

    private void start(int pod) throws Exception {
        rack.startContainer("muster-" + pod);
        rack.plugIn("muster-" + pod, "10.77.0." + (pod + 1));
        rack.publishNames();
    }

    private void awaitMembers(int count) {
        await().atMost(SOON)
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

    /** Gives the settings and the secrets to all containers, in the places that the manifest names. */
    private void configure(String settings) throws Exception {
        Path all = Files.createDirectories(folder.resolve("settings"));
        Files.writeString(all.resolve("muster.yaml"), settings);
        for (String secret : List.of("tls", "operator")) {
            succeeds(Script.run(
                    folder,
                    Map.of(),
                    "cp",
                    "-R",
                    folder.resolve("tls").resolve(secret).toString(),
                    all.toString()));
        }
        rack.configure(all);
    }

    private static List<Map<?, ?>> manifests() throws IOException {
        return manifests(MANIFESTS);
    }

    private static List<Map<?, ?>> manifests(Path file) throws IOException {
        List<Map<?, ?>> manifests = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(Files.readString(file))
                .forEach(manifest -> manifests.add((Map<?, ?>) manifest));
        return manifests;
    }

    private static String settings() throws IOException {
        return (String) ((Map<?, ?>) manifests().get(0).get("data")).get("muster.yaml");
    }

    /** The variables of the container in the manifest, without the name of the pod. */
    private static String[] variables() throws IOException {
        Map<?, ?> template = (Map<?, ?>) ((Map<?, ?>) manifests().get(3).get("spec")).get("template");
        List<?> containers = (List<?>) ((Map<?, ?>) template.get("spec")).get("containers");
        return Stream.of(((List<?>) ((Map<?, ?>) containers.get(0)).get("env")).toArray())
                .map(variable -> (Map<?, ?>) variable)
                .filter(variable -> variable.containsKey("value"))
                .map(variable -> variable.get("name") + "=" + variable.get("value"))
                .toArray(String[]::new);
    }
}
