// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.oldlocks;

import dev.muster.client.ClientOptions;
import dev.muster.client.MusterClient;
import dev.muster.client.internal.GrpcClient;
import dev.muster.client.internal.connection.ChannelFactory;
import dev.muster.client.internal.connection.NewestSslContext;
import dev.muster.client.internal.loop.NettyEventLoop;
import dev.muster.tls.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Creates clients that hold locks as release 0.3.0 does, at any feature level. Stateless. */
public final class OldLockClients {
    private OldLockClients() {}

    /** Creates a client. The caller closes it. */
    public static MusterClient connect(
            String name, List<String> endpoints, Duration requestTimeout, Optional<TlsFiles> tls) {
        NettyEventLoop loop = new NettyEventLoop();
        return new GrpcClient(
                new ClientOptions(endpoints, name, "default", Duration.ofSeconds(10), requestTimeout, Optional.empty()),
                loop,
                new SplittableRandom(),
                address -> ChannelFactory.connect(
                        address, 0, tls.map(NewestSslContext::load), loop.group(), List.of(new WithoutLockService())));
    }
}
