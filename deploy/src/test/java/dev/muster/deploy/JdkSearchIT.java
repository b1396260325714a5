// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which JDK the launcher takes. Each case has a mount namespace with empty directories for JDKs, and in them JDKs that only print their
 * directory: the release 25 of root in /usr/lib/jvm/old, and the release 26 in /opt/new.
 */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
final class JdkSearchIT {
    private static final String HOST = """
            umask 022
            cd "$0"
            mount -t tmpfs -o mode=0755 none /opt
            mkdir -p /opt/muster/lib
            cp -R bin /opt/muster
            cp lib/registry-cli* /opt/muster/lib
            chmod -R a+rX /opt/muster
            cd /
            mount -t tmpfs -o mode=0755 none /usr/lib/jvm
            PATH=/usr/bin:/bin
            jdk() {
              mkdir -p "$1"/{bin,conf,lib/server}
              touch "$1"/lib/{modules,server/libjvm.so}
              echo "JAVA_VERSION=\\"$2\\"" >"$1/release"
              printf '#!/bin/sh\\necho "runs %s"\\n' "$1" >"$1/bin/java"
              chmod +x "$1/bin/java"
            }
            muster() { /opt/muster/bin/muster version; }
            muster_as() { setpriv --reuid="$1" --regid=65534 --clear-groups /opt/muster/bin/muster version; }
            jdk /usr/lib/jvm/old 25
            jdk /opt/new 26
            """;
    private static final String OLD = "runs /usr/lib/jvm/old\n";
    private static final String NEW = "runs /opt/new\n";

    @TempDir
    private Path folder;

    @BeforeEach
    void requireRoot() {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can create a mount namespace");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chown -R 4242 /opt/new",
                "chown 4242 /opt/new",
                "chown 4242 /opt",
                "chown 4242 /opt/new/lib/server/libjvm.so",
                "chmod g+w /opt/new/bin/java",
                "chmod o+w /opt/new/conf",
                "chmod 1777 /opt/new/lib",
                "chmod 0777 /opt",
                "install -o 4242 /dev/null /opt/library; ln -sf /opt/library /opt/new/lib/server/libjvm.so",
                "install -d -o 4242 /opt/app; touch /opt/app/library; ln -s /opt/app/library /opt/new/lib/library",
                "install -d -o 4242 /opt/app; ln -s ../../app/missing /opt/new/lib/library",
                "install -d -o 4242 /opt/app; ln -s /bin/true /opt/app/hop; ln -s app/hop /opt/hop; ln -s /opt/hop /opt/new/lib/library",
                "install -d -o 4242 /opt/app; mv /opt/new/conf /opt; ln -s ../conf /opt/new/conf; ln -s /opt/app/x /opt/conf/x",
                "install -d -o 4242 /opt/app; mv /opt/new /opt/app/jdk; ln -s app/jdk /opt/new",
                "chown -R 4242 /opt/new; PATH=/opt/new/bin:$PATH"
            })
    void rootSkipsAJdkThatAnotherUserCanChange(String change) throws Exception {
        assertThat(run(change + "; muster").text()).isEqualTo(OLD);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "muster",
                "muster_as 4242",
                "chmod 1777 /opt; muster",
                "install -d -o 4242 /opt/new/logs; muster",
                "ln -s /missing /opt/new/lib/src.zip; ln -s . /opt/new/jre; muster",
                "mv /opt/new/conf /opt; ln -s ../conf /opt/new/conf; ln -s /bin/true /opt/conf/x; muster",
                "jdk /opt/service 17; JAVA_HOME=/opt/service muster",
                "chown -R 4242 /opt/new; muster_as 4242",
                "chown -R 4242 /opt/new; JAVA_HOME=/opt/new muster",
                "chown -R 4242 /opt/new; PATH=/opt/new/bin:$PATH muster_as 4243"
            })
    void jdkOfRootOrOfTheCallerAndTheCallersChoiceAreTaken(String commands) throws Exception {
        assertThat(run(commands).text()).isEqualTo(NEW);
    }

    @Test
    void otherUsersSkipAForeignJdkToo() throws Exception {
        assertThat(run("chown -R 4242 /opt/new; muster_as 4243").text()).isEqualTo(OLD);
    }

    @Test
    void olderJavaHomeIsNamedIfTheSearchFindsNothing() throws Exception {
        Result result = run("rm -r /usr/lib/jvm/old /opt/new; jdk /opt/service 21; JAVA_HOME=/opt/service muster");

        assertThat(result.text()).contains("no JDK 25 or newer found", "JAVA_HOME names Java 21, which is too old");
        assertThat(result.code()).isEqualTo(1);
    }

    @Test
    void foreignProgramIsNotAskedForItsVersion() throws Exception {
        Result result = run("""
                rm /opt/new/release
                printf '#!/bin/sh\\ntouch /opt/marker\\n' >/opt/new/bin/java
                chown -R 4242 /opt/new
                muster
                ls /opt
                """);

        assertThat(result.text()).startsWith(OLD).doesNotContain("marker");
    }

    @Test
    void linkToAnotherProgramDoesNotLeadToTheJavaBesideIt() throws Exception {
        Result result = run("""
                chown -R 4242 /opt/new
                mkdir -p /opt/tools/local/bin /opt/app/bin
                cp /bin/true /opt/tools/local/bin
                ln -s /opt/new/bin/java /opt/tools/local/bin/java
                printf '#!/bin/sh\\necho version \\\\"27\\\\"\\n' >/opt/new/bin/java
                ln -s /opt/tools/local/bin/true /opt/app/bin/java
                muster
                """);

        assertThat(result.text()).isEqualTo(OLD);
    }

    @Test
    void wrapperOnThePathIsTakenWhateverElseItsParentContains() throws Exception {
        Result result = run("""
                mkdir -p /opt/tools/local/{bin,lib}
                install -d -o 4242 /opt/tools/local/lib/python
                printf '#!/bin/sh\\necho version \\\\"27\\\\"\\n' >/opt/tools/local/bin/java
                chmod +x /opt/tools/local/bin/java
                PATH=/opt/tools/local/bin:$PATH muster
                """);

        assertThat(result.text()).isEqualTo("version \"27\"\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chown -R 4242 /opt/new",
                "chmod -R g+w /opt/new",
                "chown 4242 /opt",
                "install -d -o 4242 /opt/app; ln -s /opt/app/x /opt/new/lib/x"
            })
    void skippedJdkIsNamedWithACommandThatRepairsIt(String change) throws Exception {
        Result result = run(change + """
                ; rm -r /usr/lib/jvm/old
                ! muster 2>/opt/errors
                cat /opt/errors
                eval "$(grep chown /opt/errors)"
                muster
                """);

        assertThat(result.text())
                .contains("no JDK 25 or newer found", "Skipped /opt/new, because another user can change /opt")
                .endsWith(NEW);
    }

    private Result run(String commands) throws Exception {
        return Script.run(
                folder, Map.of(), "unshare", "--mount", "bash", "-ec", HOST + commands, Rack.DISTRIBUTION.toString());
    }
}
