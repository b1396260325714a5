// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;

/** A unit on a host of a {@link Rack} that tries what a compromised service would. */
final class Intruder {
    private static final String SCRIPT = """
            echo "user $(id -un) $HOME"
            for file in /etc/muster/tls/*-key.pem /etc/muster/*.token /var/lib/muster/operator-token /var/backups/muster /backups; do
              if [ -r "$file" ]; then echo "reads $file"; fi
            done
            for directory in /var/lib/muster /var/lib/muster/raft /var/lib/muster-keeper /var/lib/muster-keeper/units /etc/muster/keeper; do
              if [ -r "$directory" ] && [ "$directory" != /etc/muster/keeper ] || [ -w "$directory" ]; then echo "uses $directory"; fi
            done
            for pid in $(pgrep -f 'dev.muster.(server|keeper|cli).Mai[n]'); do
              if kill -0 "$pid" 2>/dev/null; then echo "signals $(ps -o user= "$pid")"; fi
            done
            if /opt/muster/bin/muster keeper ps >/dev/null 2>&1; then echo "commands the keeper"; fi
            if touch "$HOME/.own"; then echo "writes its home"; fi
            if /usr/bin/python3 -c 'import socket; socket.socket().bind(("", 81))'; then echo "listens on port 81"; fi
            echo done
            exec sleep 100000
            """;

    /** What a service should be able to do. */
    static final List<String> HARMLESS =
            List.of("user muster /var/lib/muster-services", "writes its home", "listens on port 81", "done");

    private Intruder() {}

    /** Runs the unit once, and returns what it could do. */
    static List<String> visit(Rack rack, String host) throws Exception {
        rack.succeeds(host, """
                cat >/opt/intruder.sh <<'END'
                %sEND
                echo 'argv: [/bin/sh, /opt/intruder.sh]' >/etc/muster/keeper/intruder.yaml
                muster keeper apply
                """.formatted(SCRIPT));
        String log = "/var/lib/muster-keeper/logs/intruder.log";
        await("the intruder on " + host)
                .atMost(RackCluster.SOON)
                .untilAsserted(
                        () -> assertThat(rack.on(host, "cat " + log).lines()).contains("done"));
        List<String> abilities = rack.on(host, "cat " + log).lines();
        rack.succeeds(host, "rm /etc/muster/keeper/intruder.yaml; muster keeper apply --prune; rm -f " + log);
        return abilities;
    }
}
