// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class DnsCacheSettingsTest {
    /** Less than the 30 s for which a JVM caches an address by default. */
    private static final long TIMEOUT_SECONDS = 20;

    @TempDir
    private Path folder;

    /** Runs in a separate JVM, because the settings have an effect only before the first lookup. */
    @Test
    void nodeWithANewAddressIsFoundSoon() throws Exception {
        Child.Result node = Child.of(
                        Jvm.JAVA,
                        "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                        "-cp",
                        Jvm.classPathOf(DnsCacheSettings.class) + File.pathSeparator + Jvm.classPathOf(Lookup.class),
                        Lookup.class.getName(),
                        folder.resolve("hosts").toString())
                .run(Duration.ofSeconds(TIMEOUT_SECONDS));

        assertThat(node.code()).as(node.text()).isZero();
    }

    /** Resolves a host name, changes its address, and ends when it resolves to the new address. */
    static final class Lookup {
        private static final long RETRY_MILLIS = 20;

        private Lookup() {}

        public static void main(String[] arguments) throws Exception {
            DnsCacheSettings.apply();
            Path hosts = Path.of(arguments[0]);
            Files.writeString(hosts, "127.0.0.1 n2.test\n");
            List<InetAddress> before = addresses();
            Files.writeString(hosts, "127.0.0.2 n2.test\n");
            while (addresses().equals(before)) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }

        private static List<InetAddress> addresses() throws UnknownHostException {
            return List.of(InetAddress.getAllByName("n2.test"));
        }
    }
}
