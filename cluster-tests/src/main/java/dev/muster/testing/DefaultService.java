// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.tls.TlsFiles;
import java.util.concurrent.CountDownLatch;

/** A test program with a client that has default settings. It registers one instance, prints {@code REGISTERED}, and runs until it is killed. */
public final class DefaultService {
    private DefaultService() {}

    /** Arguments: one endpoint, the service, the id; for TLS also the authorities, the certificate and the key. */
    public static void main(String[] arguments) throws InterruptedException {
        MusterClient.Builder client = MusterClient.builder().endpoints(arguments[0]);
        if (arguments.length > 3) {
            TlsFiles.parse(arguments[3], arguments[4], arguments[5]).ifPresent(client::tls);
        }
        client.connect().register(ServiceInstance.of(arguments[1], arguments[2]).endpoint("grpc", "10.0.0.1", 8080));
        System.out.println("REGISTERED");
        new CountDownLatch(1).await();
    }
}
