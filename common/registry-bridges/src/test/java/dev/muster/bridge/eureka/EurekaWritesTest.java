// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.muster.bridge.RecordingNode;
import dev.muster.bridge.States;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EurekaWritesTest {
    private static final InstanceName NAME = new InstanceName(ServiceName.of("", "orders"), "o1");

    private final RecordingNode node = new RecordingNode();
    private final EurekaWrites writes = new EurekaWrites(node);

    @Test
    void heartbeatFindsAnInstanceThatTheNodeHasNotAppliedYet() {
        String json = "{'instanceId':'o1','hostName':'10.0.0.5','status':'UP','port':{'$':80,'@enabled':true}}";
        Instance instance = EurekaInstance.read(
                NAME, new EurekaJsonReader(JsonParser.parseString(json).getAsJsonObject()), EurekaStatus.UNKNOWN);
        node.leader = States.of(List.of(instance.toBuilder().setLease(7).build()));

        writes.renew(NAME, 0).join();

        assertThat(node.sent(KeepAliveRequest.class))
                .map(KeepAliveRequest::getLeasesList)
                .contains(List.of(7L));
    }

    @Test
    void withoutALeaderNoInstanceIsUnknown() {
        node.failures.put(KeepAliveRequest.class, Reason.REASON_UNAVAILABLE);

        assertThatThrownBy(() -> writes.renew(NAME, 0).join()).hasMessageContaining("UNAVAILABLE");
    }
}
