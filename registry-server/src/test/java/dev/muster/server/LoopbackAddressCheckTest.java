// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LoopbackAddressCheckTest {
    private static final HostPort ALPHA = new HostPort("alpha", 7440);
    private static final HostPort BETA = new HostPort("beta", 7440);

    @Test
    void ownNameThatLeadsToLoopbackIsAProblemWhenAnotherMemberIsElsewhere() {
        assertThat(problem(ALPHA, "127.0.1.1", Map.of("beta", "10.0.0.2")))
                .contains(
                        "other hosts cannot reach this node: alpha is 127.0.1.1 here, a loopback address, while beta:7440"
                                + " is not on loopback; correct alpha in /etc/hosts, or set `listen` to 0.0.0.0:7440");
    }

    @Test
    void clusterOnOneHostIsNoProblem() {
        assertThat(problem(ALPHA, "127.0.1.1", Map.of("beta", "127.0.1.1"))).isEmpty();
    }

    @Test
    void addressesThatAreMeantAreNoProblem() {
        assertThat(problem(ALPHA, "10.0.0.1", Map.of("beta", "10.0.0.2"))).isEmpty();
        assertThat(problem(new HostPort("127.0.0.1", 7440), "127.0.0.1", Map.of("beta", "10.0.0.2")))
                .as("behind a proxy on the same host")
                .isEmpty();
    }

    @Test
    void nameThatIsNotKnownYetSaysNothing() {
        assertThat(problem(ALPHA, "127.0.1.1", Map.of())).isEmpty();
    }

    private static Optional<String> problem(HostPort listen, String bound, Map<String, String> names) {
        return LoopbackAddressCheck.problem(listen, new InetSocketAddress(bound, 7440), List.of(ALPHA, BETA), host -> {
            if (host.equals("alpha")) {
                return InetAddress.getByName(bound);
            }
            if (!names.containsKey(host)) {
                throw new UnknownHostException(host);
            }
            return InetAddress.getByName(names.get(host));
        });
    }
}
