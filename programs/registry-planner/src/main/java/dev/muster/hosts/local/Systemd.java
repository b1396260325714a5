// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The service manager of the host, which may have none. */
record Systemd(LocalHost host) {
    static final String KEEPER = "muster-keeper";
    /** The systemd unit that runs the node without a keeper, on a host that was installed by hand. */
    static final String SERVER = "muster-server";

    boolean runs() {
        return Files.isDirectory(host.system().path("run/systemd/system"));
    }

    boolean has(String unit) throws IOException {
        return runs() && control("cat", unit).succeeds();
    }

    boolean isActive(String unit) throws IOException {
        return runs() && control("--quiet", "is-active", unit).succeeds();
    }

    boolean isEnabled(String unit) throws IOException {
        return runs() && control("--quiet", "is-enabled", unit).succeeds();
    }

    /** Stops a unit, which then does not start at boot either. */
    void disable(String unit) throws IOException {
        control("disable", "--quiet", "--now", unit).runSilently();
    }

    void reload() throws IOException {
        control("daemon-reload").runSilently();
    }

    Command control(String... arguments) {
        return host.command("systemctl").and(List.of(arguments));
    }
}
