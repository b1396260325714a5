// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodNamespace.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Pods with Java clients that have default settings: a service, and a caller that watches the service and writes. See {@link PodProgram}. */
final class ClientPods {
    private static final Path CLASS =
            Path.of("target/test-classes/dev/muster/deploy/PodProgram.class").toAbsolutePath();

    private final PodNamespace namespace;
    private final String image;
    private final String host;
    private int linesAtStart;

    /** The pods will have the client of this release, and run on this host. */
    ClientPods(PodNamespace namespace, String version, String host) {
        this.namespace = namespace;
        this.image = Kubelets.REPOSITORY + ":" + version;
        this.host = host;
        namespace.succeeds("kubectl create configmap program '--from-file=" + CLASS + "'");
    }

    /** Returns when the caller sees the service. Both use the endpoint that the manual recommends. */
    ClientPods start() {
        run("service");
        run("caller");
        awaitLines("caller", lines -> lines.stream().anyMatch(line -> line.startsWith("view [shop-1")));
        awaitWrites();
        linesAtStart = lines("caller").size();
        return this;
    }

    /** Registers instances up to 93 % of the quota. */
    void fill() {
        run("filler");
        awaitLines("filler", lines -> lines.stream().anyMatch(line -> line.startsWith("full")));
        System.out.println(lines("filler"));
        namespace.succeeds("kubectl delete pod filler --grace-period=1");
    }

    /** Waits until the caller has read back further writes. */
    void awaitWrites() {
        int before = lines("caller").size();
        awaitLines("caller", lines -> lines.stream().skip(before).anyMatch(line -> line.matches("(kept|lost) .*")));
    }

    /** No acknowledged write is missing, and the caller has seen the same registration of the service all the time. */
    void assertNothingLost() {
        awaitWrites();
        List<String> lines = lines("caller");
        assertThat(lines).noneMatch(line -> line.startsWith("lost"));
        assertThat(lines.stream()
                        .filter(line -> line.startsWith("view"))
                        .dropWhile("view []"::equals)
                        .distinct())
                .hasSize(1);
    }

    void assertNoCallFailed() {
        assertThat(lines("caller").stream().skip(linesAtStart)).noneMatch(line -> line.startsWith("failed"));
    }

    private void awaitLines(String pod, Predicate<List<String>> condition) {
        await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> lines(pod), condition);
    }

    private List<String> lines(String pod) {
        return namespace.shell("kubectl logs " + pod).lines();
    }

    private void run(String role) {
        namespace.succeeds("""
                kubectl create --filename - <<END
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s}
                spec:
                  nodeName: %2$s
                  restartPolicy: Never
                  enableServiceLinks: false
                  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
                  containers:
                    - name: program
                      image: %3$s
                      args: [java, /program, dev.muster.deploy.PodProgram, %1$s, "muster.$NAMESPACE.svc:7440"]
                      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                      volumeMounts: [{name: program, mountPath: /program/dev/muster/deploy}, {name: tls, mountPath: /tls}]
                  volumes:
                    - {name: program, configMap: {name: program}}
                    - {name: tls, secret: {secretName: muster-operator}}
                END""".formatted(role, host, image));
    }
}
