// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import dev.muster.hosts.local.PemFiles;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request that carries the operator's certificate and key. It is sent only to the host of a node, which keeps the
 * certificate and the key only while the request runs.
 */
public sealed interface OperatorRequest extends HostRequest {
    /** Waits for a state of the cluster with a command of {@code muster tour}, and prints what it sees if that does not come. */
    record Observe(PemFiles operator, String endpoints, String members, long seconds, List<String> command)
            implements OperatorRequest {
        @Override
        public void run(RequestContext context) throws IOException {
            List<String> options =
                    List.of("--seconds", Long.toString(seconds), "--endpoints", endpoints, "--members", members);
            context.host()
                    .cluster()
                    .run(
                            operator,
                            Stream.of(List.of("tour"), command, options)
                                    .flatMap(List::stream)
                                    .toList());
        }
    }

    /** Runs a command of {@code muster tour} that changes or lists principals. */
    record ChangeAccess(PemFiles operator, String endpoints, String command, List<String> names)
            implements OperatorRequest {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host()
                    .cluster()
                    .run(
                            operator,
                            Stream.concat(Stream.of("tour", command, "--endpoints", endpoints, "--"), names.stream())
                                    .toList());
        }
    }

    /**
     * Runs {@code muster members}. It contacts the members in the host's setting {@code peers}, because a new node
     * knows no leader yet.
     */
    record ChangeMembers(PemFiles operator, List<String> words) implements OperatorRequest {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host()
                    .cluster()
                    .run(
                            operator,
                            Stream.of(List.of("members"), words, List.of("--timeout", "60s"))
                                    .flatMap(List::stream)
                                    .toList());
        }
    }

    record AdmitKeepers(PemFiles operator, String endpoints) implements OperatorRequest {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().admitKeepers(operator, endpoints);
        }
    }

    record RevokeTokens(PemFiles operator, String endpoints, List<String> tokens) implements OperatorRequest {
        @Override
        public void run(RequestContext context) throws IOException {
            context.host().cluster().revokeTokens(operator, endpoints, tokens);
        }
    }
}
